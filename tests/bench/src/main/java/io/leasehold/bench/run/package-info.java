/** Implements the commands: which scenarios run, on which clusters, in which order. */
@NullMarked
package io.leasehold.bench.run;

import org.jspecify.annotations.NullMarked;
