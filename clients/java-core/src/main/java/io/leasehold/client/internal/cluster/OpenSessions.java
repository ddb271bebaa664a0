package io.leasehold.client.internal.cluster;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes a client's open sessions when the client closes. Any thread. */
public final class OpenSessions {
  /** For how long closing a session, or a client with many, waits for the cluster. */
  public static final Duration CLOSE_MAX = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(OpenSessions.class);

  private final Set<Open> all = ConcurrentHashMap.newKeySet();

  /** Exposes the session operations that the client needs. */
  public interface Open {
    /** Starts closing the session; the result completes when its leases are revoked. */
    CompletableFuture<Void> end();

    /** Returns whether guarded work still runs under it. */
    default boolean isWorking() {
      return false;
    }

    /** Returns what corresponds to its lease in another cluster; empty if it has another lease. */
    default Optional<CompletableFuture<Long>> leaseAt(LockContext cluster, long leaseId) {
      return Optional.empty();
    }
  }

  public void add(Open session) {
    all.add(session);
  }

  public void remove(Open session) {
    all.remove(session);
  }

  /**
   * Maps a lease ID to the same session's lease in a given cluster. A lease without a session maps
   * to itself.
   */
  public CompletableFuture<Long> leaseAt(LockContext cluster, long leaseId) {
    return all.stream()
        .flatMap(session -> session.leaseAt(cluster, leaseId).stream())
        .findFirst()
        .orElse(CompletableFuture.completedFuture(leaseId));
  }

  /**
   * Closes all sessions concurrently, and waits up to {@link #CLOSE_MAX}.
   *
   * @return completes when the sessions whose work is still stopping have ended too
   */
  public CompletableFuture<Void> endAll() {
    List<Open> open = List.copyOf(all);
    boolean hasWork = open.stream().anyMatch(Open::isWorking);
    CompletableFuture<Void> ending =
        CompletableFuture.allOf(open.stream().map(Open::end).toArray(CompletableFuture<?>[]::new));
    if (await(ending) || hasWork) {
      return ending;
    }
    LOG.warn(
        "the client is closed, and {} of its leases are not revoked: what they hold is free when"
            + " their TTL is over",
        open.stream().filter(session -> !session.end().isDone()).count());
    return CompletableFuture.completedFuture(null);
  }

  /** Waits up to {@link #CLOSE_MAX} for a close, as {@link Waits#await} does. */
  @CanIgnoreReturnValue
  public static boolean await(CompletableFuture<?> end) {
    return Waits.await(end, CLOSE_MAX);
  }
}
