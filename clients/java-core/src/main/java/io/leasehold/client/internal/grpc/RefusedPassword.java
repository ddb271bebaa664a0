package io.leasehold.client.internal.grpc;

import io.grpc.Status;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Remembers that a member has refused a password, and says when to send it again. A member blocks a
 * user after 10 wrong passwords in a minute, which would also delay the right one.
 *
 * @param untilNanos by the client's monotonic clock
 */
record RefusedPassword(String password, Status status, long pauseNanos, long untilNanos) {
  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(30).toNanos();

  /** Returns a refusal whose pause is twice that of the last one, if the password is the same. */
  static RefusedPassword after(
      @Nullable RefusedPassword last, String password, Status status, long nowNanos) {
    long pauseNanos =
        last != null && last.password.equals(password)
            ? Math.min(PAUSE_MAX_NANOS, 2 * last.pauseNanos)
            : FIRST_PAUSE_NANOS;
    return new RefusedPassword(password, status, pauseNanos, nowNanos + pauseNanos);
  }

  boolean holdsBack(String next, long nowNanos) {
    return password.equals(next) && nowNanos - untilNanos < 0;
  }

  @Override
  public String toString() {
    return status.toString();
  }
}
