package io.leasehold.tls.port;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many TLS handshakes run at once, and how many connections wait for one. When all
 * clients of a member reconnect at once, their handshakes must not delay the renewals of connected
 * clients. Any thread.
 */
final class HandshakeLimiter {
  /** A handshake takes an event loop less than a millisecond. */
  static final int RUNNING_MAX = 64;

  /**
   * Waiting connections hold no handshake memory. Beyond this many, a client is better served by
   * another member.
   */
  static final int WAITING_MAX = 10_000;

  /** The result of requesting a handshake permit. */
  enum Turn {
    NOW,
    LATER,
    NEVER
  }

  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private int running;

  /**
   * Acquires a permit, or queues for one.
   *
   * @param begin runs on any thread if the permit is granted later; it must not block
   */
  synchronized Turn take(Runnable begin) {
    if (running < RUNNING_MAX) {
      running++;
      return Turn.NOW;
    }
    if (waiting.size() < WAITING_MAX) {
      waiting.add(begin);
      return Turn.LATER;
    }
    return Turn.NEVER;
  }

  /** Releases a permit. Call once for each permit granted. */
  void release() {
    Runnable next = next();
    if (next != null) {
      next.run();
    }
  }

  private synchronized @Nullable Runnable next() {
    Runnable next = waiting.poll();
    if (next == null) {
      running--;
    }
    return next;
  }

  /** Returns how many connections have begun a handshake or wait to begin it. */
  synchronized int inProgress() {
    return running + waiting.size();
  }
}
