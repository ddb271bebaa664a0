package io.leasehold.server.auth;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.time.NanoClock;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Caches whether a user may renew another user's lease, until a key is attached to the lease or
 * permissions change. Any thread.
 *
 * <p>A search registers before it opens its view of the keys. Attaching a key meanwhile removes the
 * registration, so that search's verdict is not cached.
 */
final class RenewalPermissionCache implements KeyListener {
  private static final int VERDICTS_MAX = 1 << 20;

  /** Refusals expire, since a key may be detached from the lease without notification. */
  private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A verdict on one lease. A search in progress has no lease. */
  static final class Verdict {
    private final @Nullable Lease lease;
    private final String user;
    private final AuthState auth;
    private final boolean isAllowed;
    private final long madeNanos;

    private Verdict(
        @Nullable Lease lease, String user, AuthState auth, boolean isAllowed, long madeNanos) {
      this.lease = lease;
      this.user = user;
      this.auth = auth;
      this.isAllowed = isAllowed;
      this.madeNanos = madeNanos;
    }
  }

  private final NanoClock clock;
  private final ConcurrentHashMap<Long, Verdict> verdicts = new ConcurrentHashMap<>();

  RenewalPermissionCache(NanoClock clock) {
    this.clock = clock;
  }

  /**
   * Returns whether a user may renew a lease under these permissions; null when that is not known.
   */
  @SuppressWarnings("ReferenceEquality") // another lease may have the same ID
  @Nullable Boolean find(Lease lease, User user, AuthState auth) {
    Verdict verdict = verdicts.get(lease.id());
    if (verdict == null
        || verdict.lease != lease // an earlier lease had the same ID
        || verdict.auth != auth
        || !verdict.user.equals(user.name())) {
      return null;
    }
    boolean isOld = !verdict.isAllowed && clock.nanoTime() - verdict.madeNanos >= REFUSAL_NANOS;
    return isOld ? null : verdict.isAllowed;
  }

  /** Registers a search, for {@link #keep} and {@link #drop}. */
  Verdict begin(String user, AuthState auth, long[] leaseIds) {
    if (verdicts.size() > VERDICTS_MAX - leaseIds.length) {
      verdicts.clear(); // most are of leases that have ended
    }
    Verdict note = new Verdict(null, user, auth, false, 0);
    for (long leaseId : leaseIds) {
      verdicts.put(leaseId, note);
    }
    return note;
  }

  /** Caches a search's verdict, unless the keys of the lease have changed since it began. */
  void keep(Verdict note, Lease lease, boolean isAllowed) {
    verdicts.replace(
        lease.id(), note, new Verdict(lease, note.user, note.auth, isAllowed, clock.nanoTime()));
  }

  /** Forgets a search that found no such lease. */
  void drop(Verdict note, long leaseId) {
    verdicts.remove(leaseId, note);
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    if (verdicts.isEmpty()) {
      return;
    }
    for (KeyEvent event : events) {
      if (event instanceof KeyEvent.Put put && put.keyValue().leaseId() != 0) {
        verdicts.remove(put.keyValue().leaseId());
      }
    }
  }

  @Override
  public void deletedAttached(long revision, long leaseId) {
    verdicts.remove(leaseId);
  }

  @Override
  public void compacted(long revision) {}

  @Override
  public void reset(long revision) {
    verdicts.clear();
  }
}
