/** Provides the client's clocks and random numbers, with one class per source. */
@NullMarked
package io.leasehold.client.internal.time;

import org.jspecify.annotations.NullMarked;
