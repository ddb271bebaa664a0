/** Measures each feature through each interface, on a small and a large input. */
@NullMarked
package io.leasehold.bench.wide;

import org.jspecify.annotations.NullMarked;
