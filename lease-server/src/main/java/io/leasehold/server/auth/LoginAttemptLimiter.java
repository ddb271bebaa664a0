package io.leasehold.server.auth;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.time.NanoClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Limits failed password attempts per address and user, and per address overall. A client cannot
 * lock out a user at another address. Any thread.
 *
 * <p>A wrong password that is repeated counts once, since it is no new guess. While a password
 * changes, all processes of a host send the same wrong one.
 */
final class LoginAttemptLimiter {
  private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int OF_ONE_USER_MAX = 10;
  private static final int OF_ALL_USERS_MAX = 100;

  /** Maximum tracked addresses and users; the oldest are evicted first. */
  private static final int REMEMBERED_MAX = 20_000;

  /** Longer names are truncated: the name length of failed logins is not checked elsewhere. */
  private static final int NAME_MAX = 128;

  private record Origin(String host, String user) {
    static Origin of(String host, String user) {
      return new Origin(host, user.length() <= NAME_MAX ? user : user.substring(0, NAME_MAX));
    }
  }

  /** Wrong passwords since a moment. */
  private static final class Attempts {
    private long sinceNanos;
    private int wrong;
    private long lastFingerprint;
  }

  private final NanoClock clock;

  @GuardedBy("this")
  private final Map<Origin, Attempts> attempts =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Origin, Attempts> eldest) {
          return size() > REMEMBERED_MAX;
        }
      };

  LoginAttemptLimiter(NanoClock clock) {
    this.clock = clock;
  }

  /** Returns whether another password may be tried. */
  synchronized boolean allows(String user, String address) {
    String host = host(address);
    return wrong(Origin.of(host, user)) < OF_ONE_USER_MAX
        && wrong(Origin.of(host, "")) < OF_ALL_USERS_MAX;
  }

  @GuardedBy("this")
  private int wrong(Origin origin) {
    Attempts known = attempts.get(origin);
    return known == null || clock.nanoTime() - known.sinceNanos >= WINDOW_NANOS ? 0 : known.wrong;
  }

  /** Returns whether a password is the last one that was wrong for this user and address. */
  synchronized boolean isRepeated(String user, String address, long fingerprint) {
    Origin origin = Origin.of(host(address), user);
    Attempts known = attempts.get(origin);
    return known != null && wrong(origin) > 0 && known.lastFingerprint == fingerprint;
  }

  /** Counts a wrong password, of which the fingerprint is a keyed hash. */
  synchronized void wasWrong(String user, String address, long fingerprint) {
    if (!isRepeated(user, address, fingerprint)) {
      String host = host(address);
      count(Origin.of(host, user), fingerprint);
      count(Origin.of(host, ""), fingerprint);
    }
  }

  @GuardedBy("this")
  private void count(Origin origin, long fingerprint) {
    long nowNanos = clock.nanoTime();
    Attempts counted = attempts.computeIfAbsent(origin, unknown -> new Attempts());
    if (counted.wrong == 0 || nowNanos - counted.sinceNanos >= WINDOW_NANOS) {
      counted.sinceNanos = nowNanos;
      counted.wrong = 0;
    }
    counted.wrong++;
    counted.lastFingerprint = fingerprint;
  }

  /** Returns an address without its port, which changes with each connection. */
  static String host(String address) {
    int colon = address.lastIndexOf(':');
    return colon < 0 ? address : address.substring(0, colon);
  }
}
