package io.leasehold.core.command;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.member.MemberChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a change of the replicated state, which the log carries and every member applies.
 *
 * <p>Everything that applying a command depends on is in the command or in the replicated state; no
 * command carries an instant, only durations.
 */
public sealed interface Command {

  /** The fence term of commands that are valid in any term. */
  long NOT_FENCED = 0;

  /** Longest time to live: 9 000 000 000 s, as in etcd. */
  long TTL_MAX_MILLIS = 9_000_000_000L * 1000;

  /** The maximum lease time, leaving room for a lease that starts then: 270 years. */
  long TIME_MAX_MILLIS = 8_500_000_000L * 1000;

  /**
   * The longest list of IDs that one command may carry: applying it must stay far below a
   * heartbeat.
   */
  int IDS_MAX = 4096;

  /** Names each record of this interface. */
  enum Type {
    ACQUIRE,
    HAND_OVER,
    STOP_RENEWALS,
    RELEASE,
    GRANT,
    REVOKE,
    CHECKPOINT,
    REGISTER_MEMBER,
    CHANGE_MEMBERS,
    TRANSACT,
    COMPACT,
    SET_ALARM,
    CHANGE_AUTH,
    COMPLETE_RESTORE,
    BIND_INCARNATION,
    SET_CLUSTER_VERSION,
    NO_OP
  }

  /**
   * Returns the type of this command. Dispatch on it with a switch expression without a default, so
   * that a forgotten case does not compile.
   */
  Type type();

  /**
   * Returns the lease that a client's command ends, whose renewals must wait for it (rule S3); 0
   * for none.
   */
  static long leaseEndedBy(Command command) {
    return switch (command.type()) {
      case REVOKE -> ((Revoke) command).leaseIds().get(0);
      case RELEASE -> ((Release) command).endedLeaseId();
      case ACQUIRE,
          HAND_OVER,
          STOP_RENEWALS,
          GRANT,
          CHECKPOINT,
          REGISTER_MEMBER,
          CHANGE_MEMBERS,
          TRANSACT,
          COMPACT,
          SET_ALARM,
          CHANGE_AUTH,
          COMPLETE_RESTORE,
          BIND_INCARNATION,
          SET_CLUSTER_VERSION,
          NO_OP ->
          0;
    };
  }

  /**
   * Takes a lock or a place in its queue, or finds the key of an earlier attempt.
   *
   * @param number see {@link QueueRule#key}
   * @param grant of the lease, if it comes with the lock
   * @param attempt higher than that of each earlier request for the key; 0 if the client does not
   *     count
   * @param token if not 0, only the key of this create revision is wanted, and none is created
   */
  record Acquire(
      QueueRule rule,
      long number,
      ByteArray value,
      long leaseId,
      @Nullable Grant grant,
      long attempt,
      long token,
      AcquireOptions options)
      implements Command {
    public Acquire {
      if (leaseId == 0 || (grant != null && grant.leaseId() != leaseId) || rule.isNested()) {
        throw new IllegalArgumentException("a lock needs one lease, and no nested names");
      }
      if (attempt < 0 || attempt == Long.MAX_VALUE || token < 0) {
        throw new IllegalArgumentException("attempt or token out of range");
      }
    }

    public ByteArray key() {
      return rule.key(leaseId, number);
    }

    /** Returns a small copy, without the value and the grant. */
    public Acquire withoutContent() {
      return new Acquire(rule, number, ByteArray.EMPTY, leaseId, null, attempt, token, options);
    }

    @Override
    public Type type() {
      return Type.ACQUIRE;
    }
  }

  /**
   * Asks the holder of a lock to release it, and moves waiters behind the one that is to be next.
   *
   * @param leaseId the holder's
   * @param token the holder's; 0 if the waiter claims its priority, against any holder
   * @param toToken of the waiter that is to be next; 0 for any
   * @param withinMillis when {@link StopRenewals} is to follow; 0 for never
   */
  record HandOver(
      ByteArray name, long leaseId, long token, long toToken, String reason, long withinMillis)
      implements Command {
    /** The values that one request may write again. It must be equal on all members. */
    public static final int VALUE_BYTES_MAX = 1 << 20;

    public HandOver {
      if (token < 0 || toToken < 0 || (token == 0 && (toToken == 0 || withinMillis != 0))) {
        throw new IllegalArgumentException(
            "a hand-over needs the token of the holder or of a waiter");
      }
      if (withinMillis < 0 || withinMillis > TTL_MAX_MILLIS) {
        throw new IllegalArgumentException("the deadline is out of range: " + withinMillis);
      }
    }

    public static HandOver byPriority(ByteArray name, long waiterToken) {
      return new HandOver(name, 0, 0, waiterToken, "", 0);
    }

    public QueueRule rule() {
      return new QueueRule(name, QueueRule.Mode.EXCLUSIVE, 1);
    }

    @Override
    public Type type() {
      return Type.HAND_OVER;
    }
  }

  /**
   * Ends the renewals of a lease whose holder has missed the deadline of a hand-over. Does nothing
   * unless the key still has its token and a deadline.
   */
  record StopRenewals(long leaseId, ByteArray key, long token) implements Command {
    @Override
    public Type type() {
      return Type.STOP_RENEWALS;
    }
  }

  /**
   * Deletes the key of a lock.
   *
   * @param token the key's create revision; 0 for any
   * @param attempt a key that a later attempt has touched stays; 0 for any
   * @param endedLeaseId the lease that came with the lock; 0 for none
   */
  record Release(ByteArray key, long token, long attempt, long endedLeaseId) implements Command {
    public Release {
      if (key.isEmpty() || token < 0 || attempt < 0 || (token == 0 && attempt == 0)) {
        throw new IllegalArgumentException("a release needs a key, and its token or an attempt");
      }
    }

    @Override
    public Type type() {
      return Type.RELEASE;
    }
  }

  /**
   * Creates a lease.
   *
   * @param leaseId any value but 0; chosen before proposing
   * @param ttlMillis effective time to live in milliseconds, after minimum and maximum were
   *     enforced
   * @param description how the holder describes itself
   */
  record Grant(long leaseId, long ttlMillis, Description description) implements Command {
    public Grant {
      if (leaseId == 0) {
        throw new IllegalArgumentException("lease ID 0 means no lease");
      }
      if (ttlMillis <= 0 || ttlMillis > TTL_MAX_MILLIS) {
        throw new IllegalArgumentException("ttlMillis out of range: " + ttlMillis);
      }
    }

    /** Creates a lease without a holder description. */
    public Grant(long leaseId, long ttlMillis) {
      this(leaseId, ttlMillis, Description.NONE);
    }

    @Override
    public Type type() {
      return Type.GRANT;
    }
  }

  /**
   * Ends leases. Unknown IDs are ignored, so that repeating a revoke is harmless.
   *
   * @param leaseIds at least one and at most {@link #IDS_MAX}
   * @param cause client request or expiry
   * @param fenceTerm takes effect only in an entry of this term; {@link #NOT_FENCED} applies in any
   *     term
   */
  record Revoke(LeaseIds leaseIds, RevokeCause cause, long fenceTerm) implements Command {
    public Revoke {
      if (leaseIds.size() == 0) {
        throw new IllegalArgumentException("a revoke ends something");
      }
      if (cause == RevokeCause.EXPIRED && fenceTerm == NOT_FENCED) {
        throw new IllegalArgumentException(
            "a revoke by expiry must carry the term that decided it");
      }
    }

    @Override
    public Type type() {
      return Type.REVOKE;
    }
  }

  /**
   * Records the current lease time, and the remaining time of leases at that moment. A remaining
   * time of 0 clears the checkpoint and restores the full TTL. Earlier checkpoints keep counting
   * down with lease time, without being repeated.
   *
   * @param leaseIds at most {@link #IDS_MAX}; none to record only lease time
   * @param remainingMillis one value for each ID, in the same order
   * @param timeMillis the total time for which leaders have kept leases; 0 for the recorded value
   * @param fenceTerm takes effect only in an entry of this term
   */
  record Checkpoint(
      LeaseIds leaseIds, RemainingTimes remainingMillis, long timeMillis, long fenceTerm)
      implements Command {
    public Checkpoint {
      if (leaseIds.size() == 0 && timeMillis == 0) {
        throw new IllegalArgumentException("a checkpoint records something");
      }
      if (timeMillis < 0 || timeMillis > TIME_MAX_MILLIS) {
        throw new IllegalArgumentException("lease time out of range: " + timeMillis);
      }
      if (leaseIds.size() != remainingMillis.size()) {
        throw new IllegalArgumentException(
            leaseIds.size() + " IDs with " + remainingMillis.size() + " remaining times");
      }
      if (fenceTerm == NOT_FENCED) {
        throw new IllegalArgumentException("a checkpoint must carry the term that computed it");
      }
    }

    @Override
    public Type type() {
      return Type.CHECKPOINT;
    }
  }

  /**
   * Binds a member's name to the identity of its data directory and publishes its addresses.
   *
   * @param name the member's name
   * @param identity random, created with the data directory; distinguishes a member from an
   *     impostor with its name
   * @param clientUrls where clients reach it
   * @param peerUrl where the other members reach it; empty in entries before log schema 4
   * @param replace true when the operator said that the former identity is gone for good
   * @param memberId the member that starts for the first time after it was added, and gets this
   *     name; 0 for one that has its name already
   */
  record RegisterMember(
      String name,
      String identity,
      List<String> clientUrls,
      String peerUrl,
      boolean replace,
      long memberId)
      implements Command {
    public RegisterMember {
      clientUrls = List.copyOf(clientUrls);
      if (name.isEmpty() || identity.isEmpty()) {
        throw new IllegalArgumentException("a member has a name and an identity");
      }
    }

    /** Registers a member that has its name already. */
    public RegisterMember(
        String name, String identity, List<String> clientUrls, String peerUrl, boolean replace) {
      this(name, identity, clientUrls, peerUrl, replace, 0);
    }

    /** Registers a member without a peer URL, as entries before log schema 4 do. */
    public RegisterMember(String name, String identity, List<String> clientUrls, boolean replace) {
      this(name, identity, clientUrls, "", replace);
    }

    @Override
    public Type type() {
      return Type.REGISTER_MEMBER;
    }
  }

  /** Changes the cluster membership. */
  record ChangeMembers(MemberChange change) implements Command {
    @Override
    public Type type() {
      return Type.CHANGE_MEMBERS;
    }
  }

  /** Runs a transaction, which reads and changes keys atomically. */
  record Transact(Transaction txn) implements Command {
    @Override
    public Type type() {
      return Type.TRANSACT;
    }
  }

  /**
   * Compacts the history of keys before a revision.
   *
   * @param revision above the last compaction and not above the newest revision, or it is refused
   */
  record Compact(long revision) implements Command {
    @Override
    public Type type() {
      return Type.COMPACT;
    }
  }

  /**
   * Raises or disarms a member's alarm.
   *
   * @param memberId the member; 0 disarms the alarm for all members
   */
  record SetAlarm(long memberId, Alarm alarm, boolean raised) implements Command {
    public SetAlarm {
      if (raised && memberId == 0) {
        throw new IllegalArgumentException("an alarm is raised by a member");
      }
    }

    @Override
    public Type type() {
      return Type.SET_ALARM;
    }
  }

  /** Changes users, roles, limits, or whether permissions are checked. */
  record ChangeAuth(AuthChange change) implements Command {
    @Override
    public Type type() {
      return Type.CHANGE_AUTH;
    }
  }

  /**
   * Completes a restore by raising the revision above any that the original cluster can have
   * reached. Does nothing if no restore is pending.
   *
   * @param revision the next change gets the revision after it
   */
  record CompleteRestore(long revision) implements Command {
    @Override
    public Type type() {
      return Type.COMPLETE_RESTORE;
    }
  }

  /**
   * Gives the incarnation its ID, unless it has one.
   *
   * @param id a random number other than 0
   */
  record BindIncarnation(long id) implements Command {
    public BindIncarnation {
      if (id == 0) {
        throw new IllegalArgumentException("incarnation ID 0 means no incarnation");
      }
    }

    @Override
    public Type type() {
      return Type.BIND_INCARNATION;
    }
  }

  /**
   * Raises the version of the formats that all members share; a version that is not higher than the
   * current one changes nothing.
   *
   * @param version one of {@link ClusterVersion}
   */
  record SetClusterVersion(int version) implements Command {
    public SetClusterVersion {
      if (version <= ClusterVersion.FIRST) {
        throw new IllegalArgumentException("cluster version out of range: " + version);
      }
    }

    @Override
    public Type type() {
      return Type.SET_CLUSTER_VERSION;
    }
  }

  /**
   * Takes a position in the log. A state without a cluster version gets {@link
   * ClusterVersion#FIRST}.
   *
   * @param leader name of the leader whose term the command begins, which is recorded as an event;
   *     empty when it begins none
   */
  record NoOp(String leader) implements Command {
    public NoOp() {
      this("");
    }

    @Override
    public Type type() {
      return Type.NO_OP;
    }
  }
}
