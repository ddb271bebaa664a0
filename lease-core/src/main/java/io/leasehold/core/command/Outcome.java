package io.leasehold.core.command;

import io.leasehold.core.auth.AuthResult;
import io.leasehold.core.key.BranchResult;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.member.MemberRefusal;
import org.jspecify.annotations.Nullable;

/**
 * Describes the result of an applied command, which is the same on every member. Refusals are
 * outcomes too, not exceptions.
 */
public sealed interface Outcome {

  /** The lease exists now, with this TTL. */
  record Granted(long leaseId, long ttlMillis) implements Outcome {}

  /** A grant named an ID that a live lease holds; that lease is untouched. */
  record LeaseExists(long leaseId) implements Outcome {}

  /**
   * The leases are gone.
   *
   * @param count how many of the named leases were alive; 0 when none was
   * @param revision revision of the key space after the command
   */
  record Revoked(int count, long revision) implements Outcome {}

  /** Remaining times were recorded or cleared for {@code count} live leases. */
  record Checkpointed(int count) implements Outcome {}

  /** A fenced command arrived in an entry of another term and did nothing (rule S4). */
  record Fenced(long fenceTerm, long entryTerm) implements Outcome {}

  /** The member's identity is on record. */
  record MemberRegistered(String name) implements Outcome {}

  /** Another identity is registered under that name; nothing was changed. */
  record MemberConflict(String name, String knownIdentity) implements Outcome {}

  /**
   * The membership change is recorded; Raft's configuration follows it.
   *
   * @param memberId the member it is about; 0 for all
   */
  record MemberChanged(long memberId) implements Outcome {}

  /**
   * A change of members, or a registration, was refused; nothing was changed.
   *
   * @param memberId the conflicting or missing member
   */
  record MemberRefused(MemberRefusal why, long memberId) implements Outcome {}

  /**
   * The transaction took effect.
   *
   * @param revision revision of the key space after it; the transaction's own when it changed keys
   */
  record Transacted(long revision, BranchResult result) implements Outcome {}

  /**
   * An acquire or a release was decided.
   *
   * @param token the key's create revision; 0 when there is no key
   * @param attempt the request's, or the one that it was given for lack of its own
   * @param isNew whether the request created the key
   * @param revision revision of the key space after it
   */
  record LockDecided(LockState state, long token, long attempt, boolean isNew, long revision)
      implements Outcome {}

  /**
   * A request to hand over, or its deadline, was decided.
   *
   * @param isTold whether the holder's client can be told
   * @param steppedBack the number of waiters that have a new revision
   * @param request the one that is in force now
   * @param revision revision of the key space after the command
   */
  record HandOverDecided(
      HandOverResult result,
      boolean isTold,
      int steppedBack,
      @Nullable HandOverRecord request,
      long revision)
      implements Outcome {}

  /** Lists the results of a request to hand over. Only the first has changed anything. */
  enum HandOverResult {
    DONE,
    NOT_HELD,
    NO_SUCH_WAITER,
    /** A waiter ahead cannot step back. */
    WAITER_AHEAD,
    TOO_MANY_AHEAD,
    /** There is a deadline, and the holder cannot be told. */
    NOT_TOLD
  }

  /** Lists what an acquire or a release finds; {@code locks.proto} explains each. */
  enum LockState {
    HELD,
    QUEUED,
    NOT_ACQUIRED,
    RELEASED,
    LOST,
    SUPERSEDED
  }

  /** History before {@code compactedRevision} is gone. */
  record Compacted(long compactedRevision, long revision) implements Outcome {}

  /**
   * A command was refused because of the key space, an alarm, or its client's permissions; nothing
   * of it took effect.
   *
   * @param revision revision of the key space
   */
  record KeysRefused(KeyRefusal why, long revision) implements Outcome {}

  /**
   * A change of users, roles, limits, or of whether permissions are checked, was processed.
   *
   * @param authRevision see {@link io.leasehold.core.auth.AuthState#revision}
   */
  record AuthAnswered(AuthResult result, long authRevision) implements Outcome {}

  /** The alarm was raised or disarmed as requested. */
  record AlarmSet(boolean changed) implements Outcome {}

  /** No restore is pending: it has been completed, or there was none. */
  record RestoreCompleted(long revision) implements Outcome {}

  /** The incarnation has this ID, from this command or an earlier one. */
  record IncarnationBound(long id) implements Outcome {}

  /** The cluster has this version now, which may be higher than the command asked for. */
  record ClusterVersionSet(int version) implements Outcome {}
}
