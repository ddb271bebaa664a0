package io.leasehold.client.internal.grpc;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader among the configured endpoints of a client that takes many locks, which saves
 * each request the detour over a follower.
 *
 * <p>It searches once in each Raft term. It searches again in that term only if the lock stream has
 * reached the leader and left it. Confined to the network thread.
 */
final class LeaderSearch {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * A client is busy after this many seconds in a row with at least {@link #BUSY_ACQUIRES} each.
   */
  private static final int BUSY_SECONDS = 2;

  private static final int BUSY_ACQUIRES = 10;

  /** Spreads the moves of all clients after a leader change. */
  private static final long DELAY_MAX_NANOS = SECOND_NANOS;

  /** The shortest time between two searches in one term. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  private record Term(long incarnation, long number) {}

  private final Transport transport;
  private final Platform platform;
  private final Consumer<Endpoint> move;

  private long secondBegunNanos;
  private int acquires;
  private int busySeconds;

  /** The header of the latest response on the lock stream. */
  private ResponseHeader latest = ResponseHeader.getDefaultInstance();

  private @Nullable Term searched;
  private long searchedNanos;

  /** The member that the last search has found; 0 for none. */
  private long leaderId;

  /** Stays false if the endpoint is a load balancer that has sent the stream to another member. */
  private boolean hasReachedLeader;

  LeaderSearch(Transport transport, Consumer<Endpoint> move) {
    this.transport = transport;
    this.platform = transport.platform;
    this.move = move;
    this.secondBegunNanos = platform.clock().nanoTime();
  }

  void responded(ResponseHeader header) {
    latest = header;
    hasReachedLeader |= isAtLeader();
  }

  private boolean isAtLeader() {
    return leaderId != 0 && latest.getMemberId() == leaderId;
  }

  void countAcquire() {
    long now = platform.clock().nanoTime();
    long elapsedNanos = now - secondBegunNanos;
    if (elapsedNanos >= SECOND_NANOS) {
      boolean wasBusy = acquires >= BUSY_ACQUIRES && elapsedNanos < 2 * SECOND_NANOS;
      busySeconds = wasBusy ? busySeconds + 1 : 0;
      secondBegunNanos = now;
      acquires = 0;
      if (busySeconds >= BUSY_SECONDS && isDue(now)) {
        plan(now);
      }
    }
    acquires++;
  }

  private Term currentTerm() {
    return new Term(transport.incarnations().moves(), latest.getRaftTerm());
  }

  private boolean isDue(long now) {
    if (latest.getRaftTerm() == 0 || transport.endpoints.all().size() == 1) {
      return false;
    }
    boolean hasLeftLeader = hasReachedLeader && !isAtLeader();
    return !currentTerm().equals(searched) || (hasLeftLeader && now - searchedNanos >= PAUSE_NANOS);
  }

  private void plan(long now) {
    Term term = currentTerm();
    searched = term;
    searchedNanos = now;
    leaderId = 0;
    hasReachedLeader = false;
    long delayNanos = (long) (DELAY_MAX_NANOS * platform.jitter().nextShare());
    platform.postAfter(
        delayNanos, () -> transport.endpoints.all().forEach(endpoint -> ask(endpoint, term)));
  }

  /** A member of another incarnation fails the call, as it does any other. */
  private void ask(Endpoint endpoint, Term term) {
    endpoint.retryIfFailed();
    var unused =
        transport
            .calls()
            .callAt(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
            .exceptionally(failure -> StatusResponse.getDefaultInstance())
            .thenAccept(status -> platform.post(() -> answered(endpoint, term, status)));
  }

  private void answered(Endpoint endpoint, Term term, StatusResponse status) {
    ResponseHeader header = status.getHeader();
    boolean leads =
        status.getLeader() == header.getMemberId() && header.getRaftTerm() == term.number;
    if (!leads || leaderId != 0 || !term.equals(currentTerm())) {
      transport.endpoints.disconnectIfUnused(endpoint);
      return;
    }
    leaderId = header.getMemberId();
    if (!isAtLeader()) {
      move.accept(endpoint);
    }
  }
}
