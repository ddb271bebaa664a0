/** Runs series of any kind of run. */
@NullMarked
package io.leasehold.jepsen.series;

import org.jspecify.annotations.NullMarked;
