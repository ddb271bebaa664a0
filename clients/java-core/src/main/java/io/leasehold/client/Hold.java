package io.leasehold.client;

import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Represents an acquired lock, permit or leadership, held until this is closed, its key is deleted,
 * or its session's lease is lost. It covers a share of a {@link DistributedReadWriteLock}, a permit
 * of a {@link DistributedSemaphore}, a {@link DistributedLock} under which work runs, or one term
 * of a {@link LeaderElection}. It belongs to no thread.
 *
 * <p>Like a lock, it does not keep the last write of a paused holder from arriving late: see {@link
 * DistributedLock}.
 */
public final class Hold implements AutoCloseable {
  private final HeldKey held;
  private final Release release;
  private final Kind kind;
  private final AtomicBoolean isGivenBack = new AtomicBoolean();

  /** The instant before which closing this does not free it; null for none. */
  private volatile @Nullable Long notBeforeNanos;

  /** Lists what a hold has to itself. */
  private enum Kind {
    REUSED_KEY,
    OWN_KEY,
    OWN_LEASE
  }

  private Hold(HeldKey held, Release release, Kind kind) {
    this.held = held;
    this.release = release;
    this.kind = kind;
  }

  /** Creates a hold whose key the holder reuses, so the key cannot outlive the hold. */
  static Hold of(HeldKey held, Release release) {
    return new Hold(held, release, Kind.REUSED_KEY);
  }

  /** Creates a hold whose lease serves nothing else. */
  static Hold withOwnLease(HeldKey held) {
    return closedByCaller(held, Kind.OWN_LEASE);
  }

  private static Hold closedByCaller(HeldKey held, Kind kind) {
    Hold hold = new Hold(held, held::release, kind);
    held.core().droppedHolds().track(hold, held.key(), held.ended());
    return hold;
  }

  /** Releases the hold. */
  @FunctionalInterface
  interface Release {
    /** As {@link HeldKey#release}. */
    boolean release(boolean isToWarn);
  }

  /** Takes a hold however long that takes. */
  static Hold await(Session session, WaitQueue queue) throws InterruptedException {
    return take(session, queue, WaitTimeout.endless(session.core().clock())).orElseThrow();
  }

  /** Acquires a hold within a timeout; with zero, tries once without waiting. */
  static Optional<Hold> within(Session session, WaitQueue queue, Duration most)
      throws InterruptedException {
    return take(session, queue, WaitTimeout.of(session.core().clock(), most));
  }

  private static Optional<Hold> take(Session session, WaitQueue queue, WaitTimeout timeout)
      throws InterruptedException {
    ClientContext core = session.core();
    LockSpec lock = core.lockSpec(queue, session.nextHold());
    return Acquisition.start(core, lock, session.currentLease(), timeout)
        .await()
        .map(held -> closedByCaller(held, Kind.OWN_KEY));
  }

  /** Returns whether this is held, as far as this process knows. */
  public boolean isHeld() {
    return held.isHeld();
  }

  /**
   * Limits how much longer this is held, regardless of renewals. After that it is lost, guarded
   * work is interrupted, and it is released when that work has ended, at the latest one TTL later.
   * Call it again to extend the time.
   *
   * @return this
   * @throws LeaseLostException if this is not held any more
   */
  public Hold atMost(Duration most) {
    held.limit(most);
    return this;
  }

  /**
   * As {@link #atMost}, and the lock is free by then even if this process dies: the last renewal is
   * sent one TTL before. The lease ends later only if an outage delays that renewal, or if the time
   * is shorter than the TTL. Guarded work gets no time to stop, and this process counts the hold as
   * lost a little earlier, by the {@link LeaseClient.Builder#clockDrift} of the TTL.
   *
   * @return this
   * @throws LeaseLostException if this is not held any more
   * @throws UnsupportedOperationException if this shares the lease of a {@link Session}
   */
  public Hold expireWithin(Duration most) {
    if (kind != Kind.OWN_LEASE) {
      throw new UnsupportedOperationException("this hold shares its lease with a session");
    }
    long endNanos = held.core().clock().nanoTime() + WaitTimeout.nanos(most);
    Hold unused = atMost(most);
    held.core().kept().endAt(held.lease().kept(), endNanos);
    return this;
  }

  /**
   * Excludes other holders for at least the given time from now, even if this is closed earlier and
   * the process then exits. For short work that must not be repeated by another holder whose clock
   * is a little late.
   *
   * @return this
   * @throws UnsupportedOperationException if this is a term of an election, or the lock of {@link
   *     DistributedLock#runWhileHeld(HeldWork)}
   */
  public Hold closeNotBefore(Duration least) {
    if (kind == Kind.REUSED_KEY) {
      throw new UnsupportedOperationException("this hold is always released when it is closed");
    }
    notBeforeNanos = held.core().clock().nanoTime() + WaitTimeout.nanos(least);
    return this;
  }

  /**
   * Returns a future that completes when this is not held any more: with why it was lost, or with
   * {@link LossReason#CLOSED} when it is released. Call this once and keep the future.
   */
  public CompletableFuture<LossReason> lost() {
    return held.core().told(held.ended());
  }

  /**
   * Returns a future that completes as soon as this is at risk, a third of the lease's TTL before
   * it is lost, and at the latest when it is not held any more. For work that an interrupt does not
   * end, such as a statement in a database. Call this once and keep the future.
   */
  public CompletableFuture<Void> atRisk() {
    return held.core().told(held.atRisk());
  }

  /**
   * Returns a future that completes when the holder is asked to hand over: finish the current step,
   * and release. It never completes otherwise. A later request may set a deadline: once the future
   * is complete, each further call returns the latest request.
   *
   * <p>A leader resigns by itself when it is asked, unless this or {@link #isHandOverRequested} was
   * called before.
   */
  public CompletableFuture<HandOverRequest> handOverRequested() {
    return held.core().told(held.handOvers().heed());
  }

  /** Returns whether the holder was asked to hand over; see {@link #handOverRequested}. */
  public boolean isHandOverRequested() {
    return held.handOvers().heed().isDone();
  }

  /**
   * Asks the cluster whether this is held, and does not rely on a clock.
   *
   * <p>For virtual machines that may be paused or migrated, which stops all their clocks. It costs
   * a round trip, and the result is valid as of the response. Only the {@link #fencingToken()}
   * protects against writes after a later pause.
   *
   * @throws LeaseholdException if the cluster is unreachable
   */
  public boolean confirmHeld() {
    return held.confirm();
  }

  /** Returns how long this is guaranteed to be held if no renewal succeeds. */
  public Duration remaining() {
    return held.remaining();
  }

  /** Returns a number that is larger for every holder that joined the queue later. */
  public long fencingToken() {
    return held.fencingToken();
  }

  /** Returns this hold's key, for use with the token in a condition. */
  public Bytes key() {
    return held.key();
  }

  /**
   * Returns the {@link #fencingToken()} if this is held and not at risk. Call it before each step
   * that must not be done twice, and send the token with the step.
   *
   * @throws LeaseLostException from when the lease is {@link LeaseState#AT_RISK}. Within {@link
   *     #runOnce}, {@link LeaseClient#withLock} and {@link LeaseClient#lead}, it keeps failing even
   *     if the lease recovers
   */
  public long requireHeld() {
    held.requireSafe();
    return held.fencingToken();
  }

  /** Writes a key as {@link #put(Bytes, Bytes)} does, in UTF-8. */
  public void put(String key, String value) {
    put(Bytes.of(key), Bytes.of(value));
  }

  /**
   * Writes a key that outlasts this hold, such as a checkpoint, if the cluster confirms that this
   * is still held. A former holder therefore never overwrites what its successor wrote. Waits
   * through an outage for as long as this is held.
   *
   * @throws LeaseLostException if this was lost first. The key may have been written just before
   *     the loss
   * @throws IllegalArgumentException if the key begins with the lock's name and a slash, where it
   *     would block the lock's queue
   */
  public void put(Bytes key, Bytes value) {
    held.writes().put(key, value);
  }

  /**
   * Runs work in a transaction that former holders cannot overlap or follow. It takes a connection,
   * raises the {@link SqlFence}, runs the work, and commits unless the work throws or the lock has
   * been at risk meanwhile.
   *
   * @throws LeaseLostException if the lock has been at risk, or a later holder has raised the
   *     fence. Nothing is committed
   * @throws IllegalStateException within another transaction, or if the work commits or rolls back
   * @throws IllegalArgumentException for a read hold, a permit, or an unsupported database
   * @throws SQLException if the database fails. For the state 40001, repeat the transaction
   */
  public <E extends Exception> void transaction(
      DataSource database, TransactionTask<Connection, E> work) throws SQLException, E {
    transaction(TransactionAdapter.of(database), work);
  }

  /** As {@link #transaction(DataSource, TransactionTask)}, for another library or idle time. */
  public <T, E extends Exception> void transaction(
      TransactionAdapter<T> database, TransactionTask<T, E> work) throws SQLException, E {
    boolean unused =
        this.<T, Boolean, E>callInTransaction(
            database,
            transaction -> {
              work.run(transaction);
              return true;
            });
  }

  /** As {@link #transaction(DataSource, TransactionTask)}, and returns the work's result. */
  public <R, E extends Exception> R callInTransaction(
      DataSource database, TransactionWork<Connection, R, E> work) throws SQLException, E {
    return callInTransaction(TransactionAdapter.of(database), work);
  }

  /**
   * As {@link #transaction(TransactionAdapter, TransactionTask)}, and returns the work's result.
   */
  public <T, R, E extends Exception> R callInTransaction(
      TransactionAdapter<T> database, TransactionWork<T, R, E> work) throws SQLException, E {
    return database.run(this, work);
  }

  /**
   * Runs some work. The thread is interrupted as soon as the lease is at risk, a third of its TTL
   * before it is lost; the work should end then. Does not release the hold.
   *
   * @throws LeaseLostException if this was lost or at risk before the work was done. Only the work
   *     itself knows how far it got, whatever it returned or threw
   */
  public <T> T runWhileHeld(Callable<T> work) throws Exception {
    return runWhileHeld(hold -> work.call());
  }

  /** Runs some work, as above, and passes this hold to it. */
  public <T> T runWhileHeld(HeldWork<T> work) throws Exception {
    if (isGivenBack.get()) {
      throw new IllegalStateException("the hold was released");
    }
    if (!isHeld()) {
      throw held.notSafe("the work did not begin");
    }
    return GuardedWork.run(held, () -> work.run(this));
  }

  /**
   * Runs work as {@link #runWhileHeld(HeldWork)} does, unless a run of this name is on record, and
   * records it when the work returns. Work that dies between its last step and the record runs
   * again.
   *
   * @param run names the run, such as a date; see {@link RunSchedule}
   * @return the record of the earlier run if the work was skipped
   * @throws LeaseLostException if the work was told to stop, so that the run is not recorded. A
   *     request to hand over counts if the work has looked for one
   * @throws RefusedException before the work starts, if the record cannot be written
   */
  public Optional<RecordedRun> runOnce(String run, HeldWork<?> work) throws Exception {
    if (!held.runs().addIfAbsent(run)) {
      throw new IllegalStateException("run " + run + " is already in progress on this hold");
    }
    try {
      NamedRun named = new NamedRun(held, run);
      if (named.earlier().isEmpty()) {
        Object unused = runUntilRisk(work);
        held.requireRunsRecordable();
        named.record();
      }
      return named.earlier();
    } finally {
      held.runs().remove(run);
    }
  }

  /** As {@link #runOnce}, for work without a result. */
  public Optional<RecordedRun> once(String run, HeldTask<Exception> work) throws Exception {
    return runOnce(
        run,
        hold -> {
          work.run(hold);
          return true;
        });
  }

  /** Returns the name of the run that {@link #runOnce} is doing under this lock. */
  public Optional<String> runName() {
    return held.runs().stream().reduce((outer, inner) -> inner);
  }

  /**
   * As {@link #runWhileHeld(HeldWork)}, and after a risk {@link #requireHeld} fails until the work
   * ends.
   */
  <T> T runUntilRisk(HeldWork<T> work) throws Exception {
    long mark = held.risks().beginRun();
    try {
      T result =
          runWhileHeld(
              hold -> {
                held.requireSafe();
                return work.run(hold);
              });
      if (held.risks().mark() != mark) {
        throw held.notSafe("the work was told to stop");
      }
      return result;
    } finally {
      held.risks().endRun(mark);
    }
  }

  HeldKey held() {
    return held;
  }

  /**
   * Releases this hold; idempotent. If the cluster is unreachable, the release is retried in the
   * background until the lease ends. Never fails because this was lost before; that is logged as a
   * warning, and {@link #release} returns it.
   */
  @Override
  public void close() {
    boolean unused = giveBack(true);
  }

  /**
   * Releases this hold, as {@link #close} does.
   *
   * @return whether it was certainly held until now; false if it was already lost or released
   */
  public boolean release() {
    return giveBack(false);
  }

  private boolean giveBack(boolean isToWarn) {
    if (!isGivenBack.compareAndSet(false, true)) {
      return false;
    }
    ClientContext core = held.core();
    Long notBefore = notBeforeNanos;
    long restNanos = notBefore == null ? 0 : notBefore - core.clock().nanoTime();
    if (restNanos <= 0 || !held.isHeld()) {
      return release.release(isToWarn);
    }
    return held.releaseAfter(restNanos, isToWarn);
  }
}
