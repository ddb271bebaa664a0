package io.leasehold.client.internal.grpc;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the leader among the configured endpoints of a client that takes many locks, which saves
 * each request the detour over a follower.
 *
 * <p>It searches once in each Raft term, or twice if an endpoint has failed. Beyond that, it
 * searches only if the lock stream has reached the leader and left it. Confined to the network
 * thread.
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

  /** The shortest time between two moves to the same leader. */
  private static final long PAUSE_NANOS = Duration.ofSeconds(30).toNanos();

  /** Lets the name of a failed endpoint be looked up before the second search. */
  private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

  /** A leader that always answers this much later than the usual member has a worse link. */
  private static final long LATER_MAX_NANOS = Duration.ofMillis(5).toNanos();

  private static final int COMPARISONS_MAX = 20;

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
        delayNanos, () -> transport.endpoints.all().forEach(endpoint -> ask(endpoint, term, true)));
  }

  private void ask(Endpoint endpoint, Term term, boolean mayRetry) {
    if (leaderId != 0 || !term.equals(currentTerm())) {
      return;
    }
    endpoint.retryIfFailed();
    var unused =
        status(endpoint)
            .whenComplete(
                (status, failure) -> {
                  if (failure == null) {
                    platform.post(() -> answered(endpoint, term, status));
                    return;
                  }
                  transport.endpoints.disconnectIfUnused(endpoint);
                  if (mayRetry) {
                    platform.postAfter(RETRY_NANOS, () -> ask(endpoint, term, false));
                  }
                });
  }

  /** A member of another incarnation fails this call, as it does any other. */
  private CompletableFuture<StatusResponse> status(Endpoint endpoint) {
    return transport
        .calls()
        .callAt(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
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
      compare(endpoint, term, COMPARISONS_MAX);
    }
  }

  /**
   * Asks the leader and the usual member together, and moves as soon as the leader is about as
   * quick.
   */
  private void compare(Endpoint leader, Term term, int left) {
    if (left == 0 || !term.equals(currentTerm())) {
      transport.endpoints.disconnectIfUnused(leader);
      return;
    }
    var unused =
        answerTime(leader)
            .thenCombine(
                answerTime(transport.endpoints.current()),
                (atLeader, atUsual) -> atLeader - atUsual <= LATER_MAX_NANOS)
            .exceptionally(failure -> false)
            .thenAccept(
                isNear ->
                    platform.post(
                        isNear
                            ? () -> move.accept(leader)
                            : () -> compare(leader, term, left - 1)));
  }

  private CompletableFuture<Long> answerTime(Endpoint endpoint) {
    return status(endpoint).thenApply(status -> platform.clock().nanoTime());
  }
}
