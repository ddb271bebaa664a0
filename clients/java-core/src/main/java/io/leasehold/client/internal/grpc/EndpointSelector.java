package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the endpoint that receives all requests. After a failure it tries each of the others once
 * before it repeats one: first those of the same kind, configured or discovered. Any thread.
 */
final class EndpointSelector {
  /** An endpoint that worked for this long makes all earlier failures obsolete. */
  private static final long WORKED_NANOS = Duration.ofSeconds(10).toNanos();

  /** An election is over within this time, and a member that hangs has been replaced. */
  private static final long ELECTION_NANOS = Duration.ofSeconds(5).toNanos();

  private final MonotonicClock clock;

  /** Endpoints that failed recently. */
  @GuardedBy("this")
  private final Set<Endpoint> failed = new HashSet<>();

  /** The endpoint that was last silent, and when. */
  @GuardedBy("this")
  private @Nullable Endpoint silent;

  private long silentNanos;

  /** Whether the latest failure was a member's answer that there is no leader. */
  private boolean isElecting;

  private long leftNanos;
  private volatile List<Endpoint> configured;
  private volatile List<Endpoint> discovered = List.of();
  private volatile Endpoint current;

  /**
   * @param configured the endpoints that the user named, at least one
   * @param first index of the first endpoint to use
   */
  EndpointSelector(List<Endpoint> configured, int first, MonotonicClock clock) {
    this.clock = clock;
    this.leftNanos = clock.nanoTime();
    this.configured = List.copyOf(configured);
    this.current = configured.get(first);
  }

  Endpoint current() {
    return current;
  }

  List<Endpoint> configured() {
    return configured;
  }

  List<Endpoint> discovered() {
    return discovered;
  }

  int size() {
    return configured.size() + discovered.size();
  }

  /** Adds further addresses of a configured host name. */
  synchronized void addConfigured(List<Endpoint> more) {
    configured = Stream.concat(configured.stream(), more.stream()).toList();
  }

  synchronized void addDiscovered(Endpoint endpoint) {
    discovered = Stream.concat(discovered.stream(), Stream.of(endpoint)).toList();
  }

  synchronized void removeDiscovered(Endpoint endpoint) {
    discovered = discovered.stream().filter(one -> !one.equals(endpoint)).toList();
    if (current.equals(endpoint)) {
      current = discovered.isEmpty() ? configured.get(0) : discovered.get(0);
    }
  }

  /**
   * Notes why a request has failed. During an election, the member that was just silent is probably
   * the former leader.
   */
  synchronized void note(Endpoint endpoint, Status failure) {
    isElecting = "etcdserver: no leader".equals(failure.getDescription());
    if (failure.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      silent = endpoint;
      silentNanos = clock.nanoTime();
    }
  }

  @GuardedBy("this")
  private boolean isFrozenLeader(Endpoint endpoint) {
    return isElecting && endpoint.equals(silent) && clock.nanoTime() - silentNanos < ELECTION_NANOS;
  }

  /** Switches away from a failed endpoint; returns false if it is not in use, or the only one. */
  synchronized boolean leave(Endpoint endpoint) {
    if (!current.equals(endpoint)) {
      return false;
    }
    long now = clock.nanoTime();
    if (now - leftNanos > WORKED_NANOS) {
      failed.clear();
    }
    leftNanos = now;
    failed.add(endpoint);
    Endpoint next = next(endpoint);
    if (next == null) {
      failed.clear();
      failed.add(endpoint);
      next = next(endpoint);
    }
    if (next == null) {
      return false;
    }
    current = next;
    return true;
  }

  @GuardedBy("this")
  private @Nullable Endpoint next(Endpoint after) {
    boolean isDiscovered = discovered.contains(after);
    Endpoint next = next(isDiscovered ? discovered : configured, after);
    return next == null ? next(isDiscovered ? configured : discovered, after) : next;
  }

  @GuardedBy("this")
  private @Nullable Endpoint next(List<Endpoint> all, Endpoint after) {
    int index = all.indexOf(after);
    for (int i = 1; i <= all.size(); i++) {
      Endpoint one = all.get((index + i) % all.size());
      if (!failed.contains(one) && !isFrozenLeader(one)) {
        return one;
      }
    }
    return null;
  }
}
