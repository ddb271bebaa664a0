/** Repeats background tasks until they succeed, and warns once meanwhile. */
@NullMarked
package io.leasehold.client.internal.retry;

import org.jspecify.annotations.NullMarked;
