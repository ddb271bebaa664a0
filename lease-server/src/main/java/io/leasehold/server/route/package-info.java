/**
 * Routes leader-only requests to this member's own lessor, or to another member through {@code
 * io.leasehold.server.forward}. Retries them on the next leader until the request's deadline.
 *
 * <p>{@link io.leasehold.server.route.RequestRouter} gives each request the same life. The request
 * enters a {@code DeadlineList} and is sent to the leader. If there is none, or it is being demoted
 * or promoted, the request is <em>parked</em>: it is retried after 20 ms, or at once when
 * leadership changes. Nothing is refused because leadership moved. An answer or the deadline, seven
 * seconds after the request came, completes it; they may race, and {@code
 * RoutedRequest.tryComplete} picks one.
 *
 * <p>The three kinds of request differ in when a retry is safe. A {@code RetriedQuery} changes
 * nothing. A {@code RenewalRequest} is idempotent, and repeats its unanswered leases. A {@code
 * CommandRequest} must not be applied twice, so {@link io.leasehold.server.route.PendingCommands}
 * owns its states. It is answered when this member applies its entry, and not by the leader: a
 * client then reads its own writes here, and the outcome survives the leader's failure.
 *
 * <p>The package owns no thread, and nothing blocks. The first attempt runs on the caller's event
 * loop; retries and deadlines run on the router's scheduler. Answers come on those, on the engine's
 * threads or on those of the peers' channels. No lock is held while a leader or a reply is called.
 */
@NullMarked
package io.leasehold.server.route;

import org.jspecify.annotations.NullMarked;
