/** Fences SQL transactions with a lock's token. Start with {@code Fence}. */
@NullMarked
package io.leasehold.client.internal.sql;

import org.jspecify.annotations.NullMarked;
