package io.leasehold.jepsen.trace;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Represents a client request in the trace. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
public sealed interface Request {

  /** A part of a transaction, or a request of its own. */
  sealed interface OnKeys extends Request {}

  /** A request about one lease, identified by its ID. */
  sealed interface OnLease extends Request {
    long leaseId();
  }

  /**
   * A new lease.
   *
   * @param leaseId 0 for one that the cluster chooses
   */
  record Grant(long leaseId, long ttlSeconds) implements Request {}

  record Renew(long leaseId) implements OnLease {}

  record Revoke(long leaseId) implements OnLease {}

  record TimeToLive(long leaseId, boolean keys) implements OnLease {}

  /**
   * Lists all leases.
   *
   * @param linearizable whether this server's response reflects everything acknowledged before;
   *     etcd's does not
   */
  record ListLeases(boolean linearizable) implements Request {}

  /**
   * Writes a key.
   *
   * @param value unique in its run, so that a change can be traced to its request
   * @param leaseId 0 for none
   */
  record Put(String key, String value, long leaseId, boolean previous) implements OnKeys {}

  /** Deletes. */
  record Delete(RecordedKeyRange range, boolean previous) implements OnKeys {
    public static Delete of(String key) {
      return new Delete(RecordedKeyRange.one(key), false);
    }
  }

  /**
   * Reads.
   *
   * @param revision 0 for the latest
   * @param limit 0 for none
   */
  record Range(
      RecordedKeyRange range,
      long revision,
      boolean serializable,
      long limit,
      boolean countOnly,
      Order order)
      implements OnKeys {
    /** The latest of one key, linearizable. */
    public static Range of(String key) {
      return of(RecordedKeyRange.one(key));
    }

    /** The latest of these keys, linearizable. */
    public static Range of(RecordedKeyRange range) {
      return new Range(range, 0, false, 0, false, Order.KEY);
    }
  }

  /** How the keys of a range are sorted. */
  enum Order {
    KEY,
    CREATE_ASCENDING,
    CREATE_DESCENDING,
    MOD_ASCENDING,
    MOD_DESCENDING
  }

  /** Runs one branch if all guards hold, otherwise the other. */
  record Txn(List<Guard> guards, List<OnKeys> then, List<OnKeys> otherwise) implements OnKeys {
    public Txn {
      guards = List.copyOf(guards);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
    }

    /** Returns a transaction without guards. */
    public static Txn of(List<OnKeys> requests) {
      return new Txn(List.of(), requests, List.of());
    }

    public List<OnKeys> branch(boolean succeeded) {
      return succeeded ? then : otherwise;
    }
  }

  /**
   * A comparison on a key. A missing key counts as 0, and comparisons of its value fail.
   *
   * @param number the operand, unless the value is compared
   * @param value the operand of a value comparison
   */
  record Guard(String key, Target target, Relation relation, long number, String value) {
    public static Guard created(String key, Relation relation, long revision) {
      return new Guard(key, Target.CREATE, relation, revision, "");
    }

    public static Guard modified(String key, Relation relation, long revision) {
      return new Guard(key, Target.MOD, relation, revision, "");
    }

    public static Guard value(String key, Relation relation, String value) {
      return new Guard(key, Target.VALUE, relation, 0, value);
    }
  }

  /** What of a key a guard looks at. */
  enum Target {
    VERSION,
    CREATE,
    MOD,
    VALUE,
    LEASE
  }

  /** How a guard compares. */
  enum Relation {
    EQUAL,
    NOT_EQUAL,
    LESS,
    GREATER
  }

  /** Forgets the history of keys before a revision. */
  record Compact(long revision) implements Request {}

  /** Waits for a lock and acquires it; the key is attached to the lease. */
  record Acquire(String lock, long leaseId, @Nullable Attempt attempt) implements OnLease {
    /** With etcd's calls. */
    public Acquire(String lock, long leaseId) {
      this(lock, leaseId, null);
    }

    public Mode mode() {
      return attempt == null ? Mode.EXCLUSIVE : attempt.mode();
    }

    public String lockKey() {
      return lock + mode().keyFormat.formatted(leaseId);
    }
  }

  /** Lists the modes of {@code leasehold.v1.Locks}. etcd's calls are exclusive. */
  enum Mode {
    EXCLUSIVE("/%x"),
    READ("/read/%x-0"),
    WRITE("/write/%x-0"),
    PERMIT("/%x-0");

    private final String keyFormat;

    Mode(String keyFormat) {
      this.keyFormat = keyFormat;
    }

    /** Returns how many older rivals keep a key waiting. */
    public int permits() {
      return this == PERMIT ? 2 : 1;
    }

    public boolean isShared() {
      return this == READ || this == PERMIT;
    }
  }

  /** Releases a lock by deleting its key. */
  record Release(String lock, String lockKey, long token, @Nullable Attempt attempt)
      implements Request {
    /** With etcd's calls. */
    public Release(String lock, String lockKey, long token) {
      this(lock, lockKey, token, null);
    }
  }

  /**
   * Marks a request to {@code leasehold.v1.Locks}, which may be repeated.
   *
   * @param ownLeaseId the lease that comes and ends with the lock; 0 for a lock of a session
   * @param ttlSeconds of that lease
   * @param waitMillis the longest wait; -1 for no limit
   */
  record Attempt(long number, Mode mode, long ownLeaseId, long ttlSeconds, long waitMillis) {}
}
