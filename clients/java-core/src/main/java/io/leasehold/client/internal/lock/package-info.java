/**
 * Acquires, follows and releases the keys of locks, permits and candidates. Start with {@code
 * Acquisition}.
 */
@NullMarked
package io.leasehold.client.internal.lock;

import org.jspecify.annotations.NullMarked;
