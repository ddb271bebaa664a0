/** Defines the only interfaces through which the domain reads a clock or draws random numbers. */
@NullMarked
package io.leasehold.core.time;

import org.jspecify.annotations.NullMarked;
