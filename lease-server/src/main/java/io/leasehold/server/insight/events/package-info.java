/** Streams lease, lock and member events to subscribers. */
@NullMarked
package io.leasehold.server.insight.events;

import org.jspecify.annotations.NullMarked;
