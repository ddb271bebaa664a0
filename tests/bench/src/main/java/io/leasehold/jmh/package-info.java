/**
 * Measures a member's hot paths with microbenchmarks. Each state uses the core's own classes, on
 * one thread, with a clock that the benchmark controls.
 */
@NullMarked
package io.leasehold.jmh;

import org.jspecify.annotations.NullMarked;
