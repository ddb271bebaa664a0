/** Contains the client's internals, which are not public API and may change at any time. */
@NullMarked
package io.leasehold.client.internal;

import org.jspecify.annotations.NullMarked;
