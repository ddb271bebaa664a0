package io.leasehold.core.state;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.LockState;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.HotQueues;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOutcome;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that acquire and release locks, and shows waiters the state of their locks.
 *
 * <p>Only its keys decide who holds a lock, so etcd's recipes share it. Both commands can be
 * repeated: a key carries the latest attempt that touched it, and {@link RecentReleases} the latest
 * that was released.
 *
 * <p>Apply thread. Other modules may read it from the listeners that run there after a commit.
 */
public final class LockTable {
  /** Grants and ends the leases that come with locks. */
  interface OwnLeases {
    void grant(Command.Grant grant, ClientIdentity client);

    void revoke(long leaseId);
  }

  private final KeySpace keys;
  private final LeaseTable leases;
  private final OwnLeases ownLeases;
  private final RecentReleases releases;
  private final LockNotes notes;
  private final EarlierHolders earlierHolders;
  private final LockDelay delay;

  LockTable(
      KeySpace keys,
      LeaseTable leases,
      OwnLeases ownLeases,
      RecentReleases releases,
      LockNotes notes,
      EarlierHolders earlierHolders) {
    this.earlierHolders = earlierHolders;
    this.delay = new LockDelay(leases);
    this.notes = notes;
    this.keys = keys;
    this.leases = leases;
    this.ownLeases = ownLeases;
    this.releases = releases;
  }

  public HotQueues queues() {
    return keys.queues();
  }

  /** Returns whether a request whose key has a token gets its lock now. */
  public boolean admits(QueueRule rule, long token) {
    return earlierHolders.admits(rule, token) && !delay.isActive();
  }

  /** As {@link #admits}, but a holder from before a restore keeps its lock during the delay. */
  boolean holds(QueueRule rule, long token) {
    return earlierHolders.admits(rule, token) && !delay.delays(token);
  }

  /** Returns whether a {@link LockDelay} keeps all requests waiting. Any thread. */
  public boolean isDelayed() {
    return delay.isActive();
  }

  /** Any thread. */
  public LockNotes notes() {
    return notes;
  }

  /**
   * Returns the key that has a token, or had it before it stepped back; null if it is gone. A token
   * of 0 matches any.
   */
  public @Nullable VersionedKeyValue find(ByteArray key, long token) {
    VersionedKeyValue found = queues().find(key, 0);
    return found != null && (token == 0 || hasOrHad(found, token)) ? found : null;
  }

  private boolean hasOrHad(VersionedKeyValue own, long token) {
    if (token >= own.createRevision()) {
      return token == own.createRevision();
    }
    long firstToken = notes.of(own).firstToken();
    return firstToken != 0 && token >= firstToken;
  }

  /** Returns whether a key was deleted by a release, as far as that is remembered. Any thread. */
  public boolean wasReleased(ByteArray key, long token) {
    return releases.of(key).token() == token;
  }

  /**
   * @param noSpace why nothing may be added to the state; null if it may
   */
  Outcome acquire(Command.Acquire acquire, ClientIdentity client, @Nullable KeyRefusal noSpace) {
    ByteArray key = acquire.key();
    ReleaseRecord released = releases.of(key);
    if (acquire.attempt() != 0 && acquire.attempt() <= released.attempt()) {
      return decided(LockState.SUPERSEDED, 0, acquire.attempt());
    }
    // Asked first, since it loads the queue in which the key is found.
    boolean isFree = admits(acquire.rule(), Long.MAX_VALUE);
    VersionedKeyValue own = find(key, acquire.token());
    if (own != null) {
      return repeat(acquire, own);
    } else if (acquire.token() != 0) {
      return decided(LockState.LOST, acquire.token(), acquire.attempt());
    } else if (acquire.grant() != null
        && (released.token() != 0 || releases.hasEnded(acquire.leaseId()))) {
      // Its lease has ended, and must not live again.
      return decided(LockState.SUPERSEDED, 0, acquire.attempt());
    }
    Outcome refusal = noSpace != null ? refused(noSpace) : leaseRefusal(acquire);
    if (refusal != null) {
      return refusal;
    } else if (isFree || acquire.options().waits()) {
      return enqueue(acquire, key, client, isFree);
    } else if (acquire.attempt() > 1) {
      // An earlier attempt may still be on its way.
      releases.replace(released, released.token(), acquire.attempt());
    }
    return decided(LockState.NOT_ACQUIRED, 0, acquire.attempt());
  }

  private @Nullable Outcome leaseRefusal(Command.Acquire acquire) {
    Lease lease = leases.get(acquire.leaseId());
    if (acquire.grant() != null) {
      return lease == null ? null : new Outcome.LeaseExists(acquire.leaseId());
    } else if (lease == null) {
      return refused(KeyRefusal.LEASE_NOT_FOUND);
    }
    return lease.holder().isForOneLock() ? refused(KeyRefusal.LEASE_IN_USE) : null;
  }

  private Outcome enqueue(
      Command.Acquire acquire, ByteArray key, ClientIdentity client, boolean isFree) {
    long attempt = Math.max(1, acquire.attempt());
    Command.Grant grant = acquire.grant();
    TxnOutcome put =
        keys.enqueue(
            new TxnOp.Put(key, acquire.value(), acquire.leaseId(), false, false, false),
            attempt,
            acquire.options().isFollowed(),
            () -> {
              if (grant != null) {
                ownLeases.grant(grant, client);
              }
            });
    if (put instanceof TxnOutcome.Refused refused) {
      return refused(refused.why());
    }
    notePriority(acquire, key);
    return new Outcome.LockDecided(
        isFree ? LockState.HELD : LockState.QUEUED,
        keys.revision(),
        attempt,
        true,
        keys.revision());
  }

  private void notePriority(Command.Acquire acquire, ByteArray key) {
    int priority = acquire.options().priority();
    if (priority != 0) {
      notes.put(notes.of(acquire.leaseId(), key).withPriority(priority));
    }
  }

  private Outcome repeat(Command.Acquire acquire, VersionedKeyValue own) {
    if (own.leaseId() != acquire.leaseId()) {
      return refused(KeyRefusal.LEASE_IN_USE);
    } else if (acquire.grant() != null && !isForOneLock(own.leaseId())) {
      return new Outcome.LeaseExists(own.leaseId());
    }
    long latest = attemptOf(own);
    long attempt = acquire.attempt() != 0 ? acquire.attempt() : Math.max(latest, latest + 1);
    if (attempt < latest) {
      return decided(LockState.SUPERSEDED, own.createRevision(), attempt);
    }
    keys.touch(own, attempt, acquire.options().isFollowed());
    notePriority(acquire, own.key());
    // A request without a token may find a key that was released after a restore's backup.
    boolean isHeld =
        acquire.token() != 0
            ? holds(acquire.rule(), own.createRevision())
            : admits(acquire.rule(), own.createRevision());
    return decided(isHeld ? LockState.HELD : LockState.QUEUED, own.createRevision(), attempt);
  }

  /**
   * Releases the acquisition that a command names. A token names the key that has or had it. A
   * release without a token names the key only if that has an attempt: a key of etcd's recipe has
   * none, and cannot be told from a later acquisition.
   *
   * <pre>
   * the key is  the release is                 outcome     the key  the lease
   * ----------  -----------------------------  ----------  -------  ---------
   * named       older than the key's attempt   SUPERSEDED  stays    stays
   * named       any other                      RELEASED    deleted  ends
   * not named   a repetition                   RELEASED    stays    stays
   * not named   any other                      LOST        stays    stays
   * absent      a repetition                   RELEASED             ends
   * absent      any other                      LOST                 ends
   * </pre>
   *
   * <p>Only a lease that was granted for one lock ends, and only if it has no other key of a lock.
   */
  Outcome release(Command.Release release) {
    VersionedKeyValue found = queues().find(release.key(), 0);
    ReleaseRecord released = releases.of(release.key());
    long latest = found == null ? 0 : attemptOf(found);
    if (found != null && (release.token() == 0 ? latest != 0 : hasOrHad(found, release.token()))) {
      return releaseNamedKey(release, found, latest, released);
    }
    LockState state = isRepetition(release, released) ? LockState.RELEASED : LockState.LOST;
    if (release.attempt() > released.attempt()) {
      // Its acquire may still be on its way.
      releases.replace(released, released.token(), release.attempt());
    }
    if (found == null && endsLease(release, otherKeys(release))) {
      ownLeases.revoke(release.endedLeaseId());
    }
    return decided(state, release.token(), release.attempt());
  }

  private static boolean isRepetition(Command.Release release, ReleaseRecord released) {
    return release.token() != 0
        ? release.token() == released.token()
        : released.token() != 0 && release.attempt() <= released.attempt();
  }

  private Outcome releaseNamedKey(
      Command.Release release, VersionedKeyValue found, long latest, ReleaseRecord released) {
    long token = found.createRevision();
    if (release.attempt() != 0 && release.attempt() < latest) {
      return decided(LockState.SUPERSEDED, token, release.attempt());
    }
    OtherKeys others = otherKeys(release);
    boolean endsLease = endsLease(release, others);
    // A key that is deleted by itself shows as released, but a lease's keys go together (rule S7).
    if (!endsLease || others == OtherKeys.NONE || found.leaseId() != release.endedLeaseId()) {
      TxnOp delete = new TxnOp.DeleteRange(KeyBounds.single(release.key()), false);
      if (keys.transact(Transaction.of(delete)) instanceof TxnOutcome.Refused refused) {
        return refused(refused.why());
      }
    }
    releases.replace(released, token, Math.max(latest, release.attempt()));
    if (endsLease) {
      ownLeases.revoke(release.endedLeaseId());
    }
    return decided(LockState.RELEASED, token, release.attempt());
  }

  /** Lists what is attached to the lease of a release, beside the released key. */
  private enum OtherKeys {
    NONE,
    PLAIN,
    LOCK
  }

  private OtherKeys otherKeys(Command.Release release) {
    OtherKeys[] found = {OtherKeys.NONE};
    if (isForOneLock(release.endedLeaseId())) {
      keys.forEachAttachment(
          release.endedLeaseId(),
          attachment -> {
            if (!attachment.key().equals(release.key())) {
              found[0] = attachment.attempt() == 0 ? OtherKeys.PLAIN : OtherKeys.LOCK;
            }
            return found[0] != OtherKeys.LOCK;
          });
    }
    return found[0];
  }

  /** A lease whose lock has another key is not this release's to end. */
  private boolean endsLease(Command.Release release, OtherKeys others) {
    return others != OtherKeys.LOCK && isForOneLock(release.endedLeaseId());
  }

  /** Returns the latest attempt that created or touched the key of a lock; 0 for none. */
  public long attemptOf(VersionedKeyValue own) {
    return keys.attachmentOf(own).attempt();
  }

  private boolean isForOneLock(long leaseId) {
    Lease lease = leaseId == 0 ? null : leases.get(leaseId);
    return lease != null && lease.holder().isForOneLock();
  }

  private Outcome decided(LockState state, long token, long attempt) {
    return new Outcome.LockDecided(state, token, attempt, false, keys.revision());
  }

  private Outcome refused(KeyRefusal why) {
    return new Outcome.KeysRefused(why, keys.revision());
  }
}
