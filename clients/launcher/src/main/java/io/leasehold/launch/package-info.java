/**
 * Implements the commands of the script {@code leasehold}, which runs a cluster on this machine.
 * Entry class: {@link io.leasehold.launch.Main}.
 *
 * <p>The classes use the JDK alone, not even {@code Nullable}: without a build the script compiles
 * them with javac, so that {@code down} still stops a cluster.
 */
@NullMarked
package io.leasehold.launch;

import org.jspecify.annotations.NullMarked;
