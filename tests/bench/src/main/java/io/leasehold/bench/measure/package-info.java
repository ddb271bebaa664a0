/** Measures the resource usage of processes and the machine, as the kernel reports it. */
@NullMarked
package io.leasehold.bench.measure;

import org.jspecify.annotations.NullMarked;
