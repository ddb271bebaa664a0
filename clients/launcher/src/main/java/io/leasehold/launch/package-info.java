/**
 * Implements what the launcher script cannot do in shell: checking that ports are free and that the
 * cluster has a leader and serves requests. Entry class: {@link io.leasehold.launch.Main}. A
 * short-lived process that connects to members through leasectl's classes.
 */
@NullMarked
package io.leasehold.launch;

import org.jspecify.annotations.NullMarked;
