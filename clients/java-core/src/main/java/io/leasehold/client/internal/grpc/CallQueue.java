package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.internal.CallFutures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits the calls in flight, so that a burst neither overloads a member nor delays locks. Further
 * calls wait in order. Any thread.
 *
 * <p>The timeout of a waiting call restarts whenever a member answers another call. A waiting call
 * needs no timer, because the calls ahead of it time out first.
 */
final class CallQueue {
  /** The window begins small, since a cold member may take longer than a timeout for a full one. */
  private static final int WINDOW_MIN = 32;

  private static final int WINDOW_MAX = 256;

  /** Each faster answer widens the window by one call, and each other end of a call narrows it. */
  private static final long FAST_NANOS = Attempts.ATTEMPT_MAX.toNanos();

  /** Fits the memory for requests on a member's smallest heap. One larger request is sent alone. */
  private static final int IN_FLIGHT_BYTES_MAX = 2 << 20;

  private static final int WAITING_MAX = 100_000;

  /**
   * A call with less than this fraction of its timeout left fails unsent. If it were sent to a
   * silent cluster, its outcome would be unknown.
   */
  private static final int LEAST_SHARE_OF_TIMEOUT = 10;

  /** Represents a request with all its attempts. */
  interface Call {
    CompletableFuture<?> result();

    int requestBytes();

    /** Starts the first attempt. Must not block. */
    void send(long timeoutNanos);

    /** Makes later calls avoid the member that has not answered this one. */
    void leaveSilentMember();
  }

  private final Platform platform;
  private final long timeoutNanos;
  private final Queue<Entry> waiting = new ArrayDeque<>();

  /** The oldest first. */
  private final Set<Entry> inFlight = new LinkedHashSet<>();

  private int window = WINDOW_MIN;
  private long inFlightBytes;
  private long answeredNanos;
  private boolean isSending;
  private boolean isCheckPlanned;

  private static final class Entry {
    final Call call;
    final int bytes;
    final long addedNanos;
    long sentNanos;
    long leftNanos;

    Entry(Call call, long addedNanos) {
      this.call = call;
      this.bytes = call.requestBytes();
      this.addedNanos = addedNanos;
    }
  }

  CallQueue(Platform platform, Duration requestTimeout) {
    this.platform = platform;
    this.timeoutNanos = requestTimeout.toNanos();
    this.answeredNanos = platform.clock().nanoTime();
  }

  void add(Call call) {
    Entry entry = new Entry(call, platform.clock().nanoTime());
    if (sendsAtOnce(entry)) {
      send(entry);
    } else if (offer(entry)) {
      sendWaiting();
    } else {
      call.result()
          .completeExceptionally(
              new RefusedException(
                  Status.Code.RESOURCE_EXHAUSTED.name(),
                  "the client's queue is full: %d calls wait for their turn; start fewer at once"
                      .formatted(WAITING_MAX),
                  null));
    }
  }

  private synchronized boolean sendsAtOnce(Entry entry) {
    boolean isNext = waiting.isEmpty() && hasRoomFor(entry);
    if (isNext) {
      admit(entry, entry.addedNanos);
    }
    return isNext;
  }

  private synchronized boolean offer(Entry entry) {
    return waiting.size() < WAITING_MAX && waiting.add(entry);
  }

  private boolean hasRoomFor(Entry entry) {
    return inFlight.isEmpty()
        || (inFlight.size() < window && inFlightBytes + entry.bytes <= IN_FLIGHT_BYTES_MAX);
  }

  private void admit(Entry entry, long now) {
    entry.sentNanos = now;
    entry.leftNanos = timeoutNanos - Math.min(now - entry.addedNanos, now - answeredNanos);
    inFlight.add(entry);
    inFlightBytes += entry.bytes;
  }

  /** A call may end while it is being sent, so one loop runs at a time, in place of a recursion. */
  private void sendWaiting() {
    synchronized (this) {
      if (isSending) {
        return;
      }
      isSending = true;
    }
    for (Entry entry = admitNext(); entry != null; entry = admitNext()) {
      send(entry);
    }
  }

  private synchronized @Nullable Entry admitNext() {
    Entry next = waiting.peek();
    if (next != null && hasRoomFor(next)) {
      admit(waiting.remove(), platform.clock().nanoTime());
      return next;
    }
    isSending = false;
    if (next != null && !isCheckPlanned) {
      isCheckPlanned = true;
      platform.owner().executeAt(silentAtNanos(), this::checkSilence);
    }
    return null;
  }

  private void send(Entry entry) {
    CompletableFuture<?> result = entry.call.result();
    var unused = result.whenComplete((answer, failure) -> ended(entry, failure));
    if (entry.leftNanos < timeoutNanos / LEAST_SHARE_OF_TIMEOUT) {
      result.completeExceptionally(
          new UnavailableException(
              "the request was not sent: no member answered the calls ahead of it in time", null));
    } else if (!result.isDone()) {
      entry.call.send(entry.leftNanos);
    }
  }

  private void ended(Entry entry, @Nullable Throwable failure) {
    synchronized (this) {
      long now = platform.clock().nanoTime();
      boolean isAnswered =
          failure == null || CallFutures.unwrapped(failure) instanceof RefusedException;
      if (isAnswered) {
        answeredNanos = now;
      }
      boolean isFast = isAnswered && now - entry.sentNanos < FAST_NANOS;
      window = isFast ? Math.min(WINDOW_MAX, window + 1) : Math.max(WINDOW_MIN, window - 1);
      release(entry);
    }
    sendWaiting();
  }

  private void release(Entry entry) {
    if (inFlight.remove(entry)) {
      inFlightBytes -= entry.bytes;
    }
  }

  /** Returns when the oldest call in flight will have met nothing but silence for too long. */
  private long silentAtNanos() {
    long sentNanos = inFlight.iterator().next().sentNanos;
    long quietSinceNanos = sentNanos - answeredNanos > 0 ? sentNanos : answeredNanos;
    return quietSinceNanos + Attempts.ATTEMPT_MAX.toNanos();
  }

  /**
   * Leaves a silent member and stops counting its calls, so that its writes do not keep later calls
   * from the other members. A member that is only slow gets no further calls.
   */
  private void checkSilence() {
    List<Entry> silent = new ArrayList<>();
    synchronized (this) {
      isCheckPlanned = false;
      while (!inFlight.isEmpty() && platform.clock().nanoTime() - silentAtNanos() >= 0) {
        Entry oldest = inFlight.iterator().next();
        silent.add(oldest);
        release(oldest);
      }
    }
    silent.forEach(entry -> entry.call.leaveSilentMember());
    sendWaiting();
  }
}
