/** Defines the only interface through which the domain reads a clock. */
@NullMarked
package io.leasehold.core.time;

import org.jspecify.annotations.NullMarked;
