/**
 * Forwards leader-only requests from a client's member to the leader, batched over two streams.
 * Commands have a stream of their own, so that no renewal waits behind a large value. Their
 * outcomes do not come back: the member finds them in the log.
 *
 * <p>{@link io.leasehold.server.forward.ForwardClient} is the follower's end, {@link
 * io.leasehold.server.forward.ForwardService} the leader's. Nothing blocks; streams are written
 * under a lock that is held for the time of building a message.
 */
@NullMarked
package io.leasehold.server.forward;

import org.jspecify.annotations.NullMarked;
