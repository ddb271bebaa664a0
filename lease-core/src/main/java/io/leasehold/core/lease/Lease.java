package io.leasehold.core.lease;

import io.leasehold.core.auth.User;
import io.leasehold.core.command.Command;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * Holds a lease in memory: its replicated record and, on the leader, its deadline.
 *
 * <p>The record (ID, TTL, checkpointed expiry) is written by the apply thread. The deadline is one
 * volatile word that the lessor and the renewing threads change by compare-and-set, so that a
 * renewal, the decision to end the lease and the decision to checkpoint it exclude each other
 * without a lock.
 *
 * <p>Size on a 64-bit JVM with compressed references: 40 bytes, which is why the TTL is in two
 * pieces, and why the holder is in {@link LeaseWithHolder}.
 */
public class Lease {
  /*
   * The deadline word: nanoseconds of the leader's clock with the three lowest bits used as flags.
   * A deadline is rounded up to a multiple of 8 ns, never down (rule S1).
   */
  private static final long FLAGS = 7;

  /** A revoke of this lease is being proposed: renewals wait for its outcome. */
  private static final long ENDING = 1;

  /** A checkpoint is recorded or in flight: a renewal must clear it through the log (rule S5). */
  private static final long CHECKPOINTED = 2;

  /** No deadline: this member's lessor has not scheduled the lease, or the lease is gone. */
  private static final long UNSCHEDULED = 4;

  private static final long GONE_WORD = UNSCHEDULED | ENDING;

  /** The lease is in the table, and the apply thread is about to report its grant. */
  private static final long GRANTING_WORD = UNSCHEDULED | CHECKPOINTED;

  /** The next lessor computes the deadline. The bits above the flags hold a generation. */
  private static final long INHERITED_WORD = UNSCHEDULED;

  /*
   * The packed field, written only by the apply thread. The lowest bits hold the checkpointed
   * expiry, the next hold the TTL bits that do not fit in the TTL field, and one bit each records
   * whether keys were ever attached, whether one was a lock's of etcd's clients, and whether
   * renewals have stopped.
   */
  private static final int MILLIS_BITS = 44;

  private static final long END_MASK = (1L << MILLIS_BITS) - 1;

  /** The last moment of lease time at which a lease can end, in milliseconds: after 557 years. */
  public static final long END_MAX_MILLIS = END_MASK;

  private static final long TTL_HIGH_MASK =
      ((1L << (MILLIS_BITS - Integer.SIZE)) - 1) << MILLIS_BITS;
  private static final long MAY_HAVE_KEYS = 1L << (2 * MILLIS_BITS - Integer.SIZE);

  private static final long RENEWALS_STOPPED = MAY_HAVE_KEYS << 1;
  private static final long HAD_ETCD_LOCK = MAY_HAVE_KEYS << 2;

  private static final VarHandle WORD;

  static {
    try {
      WORD = MethodHandles.lookup().findVarHandle(Lease.class, "word", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final long id;
  private final int ttlMillisLow;
  private volatile long packed;

  @SuppressWarnings("FieldMayBeFinal") // written through WORD
  private volatile long word = INHERITED_WORD;

  /**
   * @param endMillis see {@link #endMillis()}
   */
  public Lease(long id, long ttlMillis, long endMillis) {
    if (ttlMillis < 0 || ttlMillis > Command.TTL_MAX_MILLIS) {
      throw new IllegalArgumentException("a lease cannot last " + ttlMillis + " ms");
    }
    this.id = id;
    this.ttlMillisLow = (int) ttlMillis;
    this.packed = ((ttlMillis >>> Integer.SIZE) << MILLIS_BITS) | endInRange(endMillis);
  }

  private static long endInRange(long millis) {
    if (millis < 0 || millis > END_MAX_MILLIS) {
      throw new IllegalArgumentException("a lease cannot end after " + millis + " ms");
    }
    return millis;
  }

  public final long id() {
    return id;
  }

  /** Returns the ID of the user that the lease belongs to; {@link User#NO_ID} for none. */
  public final long owner() {
    return holder().userId();
  }

  /** Returns the lease's holder, as far as it is recorded. */
  public Holder holder() {
    return Holder.UNKNOWN;
  }

  /**
   * Records that a client has renewed the lease through this member. Any thread; stores at most two
   * fields.
   *
   * @param at see {@link Renewer#moment}
   */
  public void renewed(Renewer by, int at) {}

  /** Returns the client that last renewed the lease through this member; null if none is known. */
  public @Nullable Renewer renewer() {
    return null;
  }

  /** Returns the time of that renewal; meaningful only when there is a {@link #renewer}. */
  public int renewedAt() {
    return 0;
  }

  public final long ttlMillis() {
    return ttlMillis(packed);
  }

  private long ttlMillis(long packedNow) {
    long high = ((packedNow & TTL_HIGH_MASK) >>> MILLIS_BITS) << Integer.SIZE;
    return high | Integer.toUnsignedLong(ttlMillisLow);
  }

  public final long ttlNanos() {
    return ttlMillis() * 1_000_000;
  }

  /**
   * Returns the checkpointed expiry in lease time ({@link LeaseTable#timeMillis}); 0 without a
   * checkpoint.
   */
  public final long endMillis() {
    return packed & END_MASK;
  }

  /**
   * Returns whether a key may be attached to the lease; false when none ever was. Apply thread
   * only.
   */
  public final boolean mayHaveKeys() {
    return (packed & MAY_HAVE_KEYS) != 0;
  }

  /** Records that a key is, or may be, attached to the lease. Apply thread only. */
  public final void markKeysAttached() {
    packed = packed | MAY_HAVE_KEYS;
  }

  /**
   * Returns whether one of etcd's clients has held or awaited a lock under this lease. A member
   * that restarts knows only of the keys that still exist, so no replicated state may depend on it.
   */
  public final boolean hadEtcdLock() {
    return (packed & HAD_ETCD_LOCK) != 0;
  }

  /** Apply thread only. */
  public final void markEtcdLock() {
    packed = packed | HAD_ETCD_LOCK;
  }

  /**
   * Returns whether the holder has missed the deadline of a hand-over, so that the lease is to
   * expire.
   */
  public final boolean areRenewalsStopped() {
    return (packed & RENEWALS_STOPPED) != 0;
  }

  /** Apply thread only. */
  public final void stopRenewals() {
    packed = packed | RENEWALS_STOPPED;
  }

  /**
   * Returns the remaining time that a new leader would use: the time until the checkpointed expiry,
   * at least 0, or the full TTL without a checkpoint.
   *
   * @param timeMillis the current lease time
   */
  public final long replicatedRemainingNanos(long timeMillis) {
    long now = packed;
    long end = now & END_MASK;
    return (end == 0 ? ttlMillis(now) : Math.max(0, end - timeMillis)) * 1_000_000;
  }

  /** Apply thread only, through the {@link LeaseTable}, which counts checkpointed leases. */
  final void recordEnd(long millis) {
    packed = (packed & ~END_MASK) | endInRange(millis);
  }

  // The deadline word is passed by value, so that all checks use the same read.

  /**
   * Returns the current deadline word, to be inspected with the static methods and changed with
   * {@link #compareAndSetWord}.
   */
  public final long word() {
    return word;
  }

  public final boolean compareAndSetWord(long expected, long update) {
    return WORD.compareAndSet(this, expected, update);
  }

  /** Sets the deadline unconditionally. Apply thread only. */
  public final void schedule(long deadlineNanos, boolean checkpointed) {
    word = wordOf(deadlineNanos, checkpointed);
  }

  /** Sets the first deadline, of a lease that may be about to end already. Apply thread only. */
  public final void scheduleNew(long deadlineNanos, boolean ending) {
    long first = wordOf(deadlineNanos, false);
    word = ending ? ending(first) : first;
  }

  /** Marks the lease as gone, regardless of any pending revoke or checkpoint. Apply thread only. */
  public final void markGone() {
    word = GONE_WORD;
  }

  /** Keeps a lessor from mistaking this new lease for an inherited one. Apply thread only. */
  public final void beginGrant() {
    word = GRANTING_WORD;
  }

  /** Leaves the deadline to the next lessor, unless one has set it. Apply thread only. */
  public final void endGrant() {
    if (word == GRANTING_WORD) {
      word = INHERITED_WORD;
    }
  }

  /**
   * Leaves the deadline to the next lessor. Apply thread only.
   *
   * @param generation a new number each time, so that a delayed compare-and-set of the former
   *     lessor fails
   */
  final void forgetDeadline(long generation) {
    WORD.setRelease(this, (generation * (FLAGS + 1)) | INHERITED_WORD);
  }

  /** Returns whether the lease is from before this term, and has no deadline in it yet. */
  public static boolean isInherited(long word) {
    return (word & FLAGS) == INHERITED_WORD;
  }

  public static long wordOf(long deadlineNanos, boolean checkpointed) {
    long rounded = (deadlineNanos + FLAGS) & ~FLAGS;
    return checkpointed ? rounded | CHECKPOINTED : rounded;
  }

  public static boolean isGone(long word) {
    return word == GONE_WORD;
  }

  public static boolean isScheduled(long word) {
    return (word & UNSCHEDULED) == 0;
  }

  public static boolean isEnding(long word) {
    return (word & ENDING) != 0;
  }

  public static boolean isCheckpointed(long word) {
    return (word & CHECKPOINTED) != 0;
  }

  public static long ending(long word) {
    return word | ENDING;
  }

  public static long notEnding(long word) {
    return word & ~ENDING;
  }

  public static long checkpointed(long word) {
    return word | CHECKPOINTED;
  }

  /**
   * Returns the same flags with the deadline moved to {@code deadlineNanos}, or the word itself
   * when that is earlier.
   */
  public static long extended(long word, long deadlineNanos) {
    long rounded = (deadlineNanos + FLAGS) & ~FLAGS;
    return rounded - deadlineNanos(word) <= 0 ? word : rounded | (word & FLAGS);
  }

  /** Returns the word without the checkpoint flag. */
  public static long cleared(long word) {
    return word & ~CHECKPOINTED;
  }

  /** Returns the deadline; meaningful only when {@link #isScheduled}. */
  public static long deadlineNanos(long word) {
    return word & ~FLAGS;
  }
}
