/** Describes the requests for locks, which the lock service and the recipe both take. */
@NullMarked
package io.leasehold.client.internal.protocol;

import org.jspecify.annotations.NullMarked;
