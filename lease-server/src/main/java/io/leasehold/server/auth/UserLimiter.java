package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Enforces per-user limits on requests per second and on watchers. Any thread. */
public final class UserLimiter {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** One user's request and watcher counts on this member. */
  private static final class Use {
    private long secondNanos;
    private long requests;
    private long watchers;

    synchronized boolean request(long nowNanos, long most) {
      if (nowNanos - secondNanos >= SECOND_NANOS) {
        secondNanos = nowNanos;
        requests = 0;
      }
      if (requests >= most) {
        return false;
      }
      requests++;
      return true;
    }

    synchronized boolean watcher(long most) {
      if (watchers >= most) {
        return false;
      }
      watchers++;
      return true;
    }

    synchronized void watchersEnded(long count) {
      watchers -= count;
    }
  }

  private final NanoClock clock;
  private final ConcurrentHashMap<String, Use> uses = new ConcurrentHashMap<>();

  public UserLimiter(NanoClock clock) {
    this.clock = clock;
  }

  private Use use(String user) {
    return uses.computeIfAbsent(
        user,
        unknown -> {
          Use made = new Use();
          made.secondNanos = clock.nanoTime();
          return made;
        });
  }

  /** Counts a request; returns false if it is one too many in this second. */
  public boolean request(AuthState auth, String user) {
    long most = auth.limitOf(Limit.Kind.USER_REQUESTS, user);
    return most == Long.MAX_VALUE || use(user).request(clock.nanoTime(), most);
  }

  /** Counts a watcher until {@link #watchersEnded}; returns false if it is one too many. */
  public boolean watcher(AuthState auth, String user) {
    return use(user).watcher(auth.limitOf(Limit.Kind.USER_WATCHERS, user));
  }

  /** Subtracts ended watchers from the user's count. */
  public void watchersEnded(String user, long count) {
    use(user).watchersEnded(count);
  }
}
