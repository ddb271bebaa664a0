/**
 * Generates load. Each {@link io.leasehold.bench.load.Lane} runs operations sequentially; {@link
 * io.leasehold.bench.load.Load} drives many lanes, at full speed or a fixed rate, and collects
 * their statistics.
 */
@NullMarked
package io.leasehold.bench.load;

import org.jspecify.annotations.NullMarked;
