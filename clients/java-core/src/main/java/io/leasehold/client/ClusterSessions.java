package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.cluster.LockContext;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Extends a session across clusters: opens one additional session in each other cluster where it
 * takes a lock or attaches a key. Clients of a single cluster never need one. Any thread.
 */
final class ClusterSessions {
  private final Session main;

  /** Completes when the lease is granted; failed ones are removed. */
  private final Map<LockContext, CompletableFuture<Session>> all = new ConcurrentHashMap<>();

  /** Completed by the loss of a lease in any cluster. */
  private final Set<CompletableFuture<LossReason>> waiting = ConcurrentHashMap.newKeySet();

  ClusterSessions(Session main) {
    this.main = main;
  }

  /**
   * Returns the session in the cluster that owns a name. Waits for its lease the first time.
   *
   * @throws LeaseholdException if no lease can be granted there
   */
  Session of(String name) {
    LockContext cluster = main.context().clusterOf().apply(Bytes.of(name + "/"));
    return cluster.equals(main.context()) ? main : CallFutures.await(at(cluster));
  }

  /** Returns the ID of the session's lease in a cluster, which is granted if there is none. */
  CompletableFuture<Long> leaseAt(LockContext cluster) {
    return at(cluster)
        .thenApply(
            session -> {
              if (session.isLost()) {
                LossReason reason = session.lossReason().orElse(LossReason.CLOSED);
                throw new LeaseLostException("the session's lease is lost: " + reason, reason);
              }
              return session.leaseId();
            });
  }

  private CompletableFuture<Session> at(LockContext cluster) {
    CompletableFuture<Session> opened = new CompletableFuture<>();
    CompletableFuture<Session> known = all.putIfAbsent(cluster, opened);
    if (known != null) {
      return known;
    }
    var unused =
        cluster
            .leasing()
            .leases()
            .grantedForLock(main.ttl())
            .whenComplete(
                (granted, failure) -> {
                  if (failure == null) {
                    begin(opened, main.inCluster(cluster, granted));
                  } else if (main.isGrantedAnew() && !main.isClosed()) {
                    // It keeps requesting a lease, as the session itself does.
                    begin(opened, Session.start(cluster, main.ttl()));
                  } else {
                    all.remove(cluster, opened);
                    opened.completeExceptionally(CallFutures.unwrapped(failure));
                  }
                });
    return opened;
  }

  private void begin(CompletableFuture<Session> opened, Session session) {
    session.addDirect(
        event -> {
          main.notifyUsers(event);
          if (event instanceof LeaseEvent.Lost lost) {
            waiting.forEach(one -> one.complete(lost.reason()));
          }
        });
    opened.complete(session);
    if (main.isClosed()) {
      session.end();
    }
  }

  private Stream<Session> open() {
    return all.values().stream()
        .filter(one -> one.isDone() && !one.isCompletedExceptionally())
        .map(CompletableFuture::join);
  }

  /** Returns the worst state of all leases. */
  LeaseState worst(LeaseState ofMain) {
    return open()
        .map(Session::state)
        .reduce(ofMain, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /** Returns the shortest remaining time of all leases. */
  Duration shortest(Duration ofMain) {
    return open()
        .map(Session::remaining)
        .reduce(ofMain, BinaryOperator.minBy(Comparator.naturalOrder()));
  }

  /** Returns the reason of the first lost lease. */
  Optional<LossReason> lossReason() {
    return open().flatMap(session -> session.lossReason().stream()).findFirst();
  }

  /** Returns a future that also completes when a lease in another cluster is lost. */
  @SuppressWarnings("CollectionUndefinedEquality") // the very same future is meant
  CompletableFuture<LossReason> orLost(CompletableFuture<LossReason> ofMain) {
    CompletableFuture<LossReason> any = new CompletableFuture<>();
    waiting.add(any);
    var unused = any.whenComplete((reason, failure) -> waiting.remove(any));
    var unusedMain = ofMain.thenAccept(any::complete);
    lossReason().ifPresent(any::complete);
    return any;
  }

  /** Closes all sessions; the result completes when their leases are revoked. */
  CompletableFuture<Void> end() {
    List<CompletableFuture<Void>> ending = open().map(Session::end).toList();
    return CompletableFuture.allOf(ending.toArray(CompletableFuture<?>[]::new));
  }
}
