/** Runs the features of {@code bench wide} through Java libraries, each in a process of its own. */
@NullMarked
package io.leasehold.bench.clients.wide;

import org.jspecify.annotations.NullMarked;
