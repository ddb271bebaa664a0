package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.PendingLock;
import io.leasehold.client.internal.lock.ReadLocks;
import io.leasehold.client.internal.lock.UnguardedLock;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.lock.WorkScope;
import io.leasehold.client.internal.protocol.LockSpec;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Represents an acquired lock, semaphore permit or leadership. The hold ends when it is closed, its
 * key is deleted, or its lease is lost. Any thread may use or close it.
 *
 * <p>A hold is <em>at risk</em> when no renewal has succeeded for two thirds of the TTL: after
 * about 20 seconds, with a TTL of 30. Work should stop then. Call {@link #requireHeld} before each
 * step.
 *
 * <p>A hold alone cannot stop a paused holder's write from arriving late. Write through {@link
 * #transaction(DataSource, TransactionTask)} or {@link #put(String, String)}, or have your resource
 * check the {@link #fencingToken()}.
 */
public final class Hold implements AutoCloseable {
  private final HeldKey held;
  private final Release release;
  private final Kind kind;
  private final CompletableFuture<Void> givenBack = new CompletableFuture<>();

  /** Counts the call that has taken this, and the stages of {@link Holds#keepUntil}. */
  private final AtomicInteger users = new AtomicInteger(1);

  private volatile boolean hasHadStage;

  /** The instant before which closing this does not free it; null for none. */
  private volatile @Nullable Long notBeforeNanos;

  /** The failure of the latest {@link #requireHeld}; null if that has passed. */
  private volatile @Nullable LeaseLostException reportedStop;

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
    held.context().droppedHolds().track(hold, held.key(), held.ended());
    return hold;
  }

  /** Releases the hold. */
  @FunctionalInterface
  interface Release {
    /** As {@link HeldKey#release}. */
    @CanIgnoreReturnValue
    boolean release(boolean isToWarn);
  }

  /** Takes a hold however long that takes. */
  static Hold await(Session session, WaitQueue queue) throws InterruptedException {
    return take(session, queue, WaitTimeout.endless(session.context().clock())).orElseThrow();
  }

  /** Acquires a hold within a timeout; with zero, tries once without waiting. */
  static Optional<Hold> within(Session session, WaitQueue queue, Duration most)
      throws InterruptedException {
    return take(session, queue, WaitTimeout.of(session.context().clock(), most));
  }

  private static Optional<Hold> take(Session session, WaitQueue queue, WaitTimeout timeout)
      throws InterruptedException {
    LockContext context = session.context();
    if (queue.mode() == WaitQueue.Mode.WRITE
        && timeout.isUnlimited()
        && ReadLocks.isReading(context, queue)) {
      throw new IllegalStateException(
          "this thread holds a read lock of "
              + queue.name()
              + " and would wait for itself; release the read lock first, or call tryWrite if another thread releases it");
    }
    boolean isRead = queue.mode() == WaitQueue.Mode.READ;
    boolean isNested = isRead && timeout.leftNanos() > 0 && ReadLocks.isReading(context, queue);
    LockSpec lock = session.lockSpec(queue, session.nextHold());
    PendingLock pending =
        Acquisition.startBlocking(
            context,
            lock,
            session.currentLease(),
            isNested ? WaitTimeout.of(context.clock(), Duration.ZERO) : timeout);
    Optional<HeldKey> taken = pending.await();
    if (isNested && taken.isEmpty() && timeout.isUnlimited()) {
      throw pending.whyNot() instanceof NotAcquiredException
          ? new IllegalStateException(
              "this thread holds a read lock of "
                  + queue.name()
                  + " and would wait for itself; use the Hold that it has, or let each thread take its own")
          : pending.whyNot();
    }
    taken.filter(held -> isRead).ifPresent(ReadLocks::add);
    taken.ifPresent(UnguardedLock::ofHold);
    return taken.map(held -> closedByCaller(held, Kind.OWN_KEY));
  }

  /** Returns whether this is held, as far as this process knows. */
  public boolean isHeld() {
    return held.isHeld();
  }

  /**
   * Limits how much longer the hold lasts, regardless of renewals. Call it again to extend the
   * limit.
   *
   * <p>At the limit, the hold counts as lost, and work in {@link #runWhileHeld} is interrupted. The
   * lock is released when that work ends, or one TTL later at the latest.
   *
   * @return this
   * @throws LeaseLostException if this is not held any more
   */
  @CanIgnoreReturnValue
  public Hold atMost(Duration most) {
    held.limit(most);
    return this;
  }

  /**
   * Limits the hold like {@link #atMost}, and ensures that the lock is free at the limit even if
   * this process dies. To do so, the client sends its last renewal one TTL before the limit. The
   * lease ends later only if an outage delays that renewal, or if the limit is shorter than the
   * TTL.
   *
   * <p>Running work gets no extra time to stop. This process treats the hold as lost slightly
   * early, to allow for {@link LeaseClient.Builder#clockDrift}.
   *
   * @return this
   * @throws LeaseLostException if this is not held any more
   * @throws UnsupportedOperationException if this shares the lease of a {@link Session}
   */
  public Hold expireWithin(Duration most) {
    if (kind != Kind.OWN_LEASE) {
      throw new UnsupportedOperationException("this hold shares its lease with a session");
    }
    long endNanos = held.context().clock().nanoTime() + WaitTimeout.nanos(most);
    atMost(most);
    held.lease().endAt(endNanos);
    return this;
  }

  /**
   * Keeps the lock taken for at least the given time from now, even if you close the hold earlier
   * and the process then exits. This stops a host with a slightly late clock from repeating a short
   * job. For scheduled jobs, prefer {@link #once}.
   *
   * @return this
   * @throws UnsupportedOperationException if this is a term of an election, or the lock of {@link
   *     DistributedLock#runWhileHeld}
   */
  @CanIgnoreReturnValue
  public Hold closeNotBefore(Duration least) {
    if (kind == Kind.REUSED_KEY) {
      throw new UnsupportedOperationException("this hold is always released when it is closed");
    }
    notBeforeNanos = held.context().clock().nanoTime() + WaitTimeout.nanos(least);
    return this;
  }

  /**
   * Returns a future that completes with the reason when the hold ends. After a normal release, the
   * reason is {@link LossReason#CLOSED}. Call this method once and keep the future.
   */
  public CompletableFuture<LossReason> lost() {
    return held.context().executors().asLeaseEvent(held.ended());
  }

  /**
   * Returns a future that completes when the hold becomes {@linkplain LeaseState#AT_RISK at risk}
   * or ends. Use it to cancel work that ignores interrupts, such as a SQL statement or a child
   * process. Call this method once and keep the future.
   */
  public CompletableFuture<Void> atRisk() {
    return held.context().executors().asLeaseEvent(held.stops().signal());
  }

  /**
   * Returns a future that completes only when the holder is asked to hand over. Finish the current
   * step then, and release the hold. A later request may add a deadline; call this method again to
   * get the latest request.
   *
   * <p>{@link LeaseClient#lead} always stops its work on a request.
   */
  public CompletableFuture<HandOverRequest> handOverRequested() {
    return held.context().executors().asLeaseEvent(held.handOvers().heed());
  }

  /** Returns whether the holder was asked to hand over; see {@link #handOverRequested}. */
  public boolean isHandOverRequested() {
    return held.handOvers().poll();
  }

  /**
   * Asks the cluster whether this is held, and does not rely on a clock.
   *
   * <p>Use it on virtual machines that may be paused or migrated, which stops all their clocks. It
   * costs a round trip, and the result is valid as of the response. Only the {@link
   * #fencingToken()} protects against writes after a later pause.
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

  /**
   * Returns the fencing token, a number that is larger for every holder that joined the queue
   * later. This method does not check that the lock is still held; {@link #requireHeld} does.
   */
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
   * @throws LeaseLostException if the hold has ended, or its lease is {@link LeaseState#AT_RISK}.
   *     Within guarded work, such as that of {@link LeaseClient#withLock}, it keeps failing even if
   *     the lease recovers
   */
  @CanIgnoreReturnValue
  public long requireHeld() {
    try {
      held.stops().requireSafe();
      reportedStop = null;
    } catch (LeaseLostException e) {
      reportedStop = e;
      throw e;
    }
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
   *     would block the lock's queue. For a partition, also if it begins with the name of the
   *     partitions and a slash
   */
  public void put(Bytes key, Bytes value) {
    held.writes().put(key, value);
  }

  /**
   * Runs work in a database transaction that is protected from former holders of the lock. The
   * method takes a connection, records the fencing token in the database (see {@link SqlFence}),
   * runs the work, and commits. It rolls back if the work throws, or if the lock was at risk in the
   * meantime.
   *
   * @throws LeaseLostException if the lock was at risk, or the database has seen a later holder.
   *     Nothing is committed
   * @throws IllegalStateException if called within another transaction, or if the work itself
   *     commits or rolls back
   * @throws IllegalArgumentException for a read lock, a semaphore permit, or an unsupported
   *     database
   * @throws SQLException if the database fails. If the SQL state is 40001, retry the transaction
   */
  public <E extends Exception> void transaction(
      DataSource database, TransactionTask<Connection, E> work) throws SQLException, E {
    transaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a fenced transaction like {@link #transaction(DataSource, TransactionTask)}. The adapter
   * lets you use another database library or set the idle timeout.
   */
  public <T, E extends Exception> void transaction(
      TransactionAdapter<T> database, TransactionTask<T, E> work) throws SQLException, E {
    database.run(List.of(this), work);
  }

  /**
   * Runs a fenced transaction like {@link #transaction(DataSource, TransactionTask)}, and returns
   * the work's result.
   */
  public <R, E extends Exception> R callInTransaction(
      DataSource database, TransactionWork<Connection, R, E> work) throws SQLException, E {
    return callInTransaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a fenced transaction like {@link #transaction(TransactionAdapter, TransactionTask)}, and
   * returns the work's result.
   */
  public <T, R, E extends Exception> R callInTransaction(
      TransactionAdapter<T> database, TransactionWork<T, R, E> work) throws SQLException, E {
    return database.call(List.of(this), work);
  }

  /**
   * Runs the work on this thread, and interrupts it when the hold is {@linkplain LeaseState#AT_RISK
   * at risk}. The work must then stop. This method does not release the hold.
   *
   * @throws LeaseLostException if the hold was lost or at risk before the work ended. This replaces
   *     the work's own result or exception, and the work may be partly or fully done
   * @throws IllegalStateException if the hold was already released
   */
  @CanIgnoreReturnValue
  public <T> T runWhileHeld(HeldWork<T> work) throws Exception {
    return guard(GuardedWork.Kind.BORROWS_HOLD, work);
  }

  @CanIgnoreReturnValue
  <T> T guard(GuardedWork.Kind workKind, HeldWork<T> work) throws Exception {
    if (givenBack.isDone()) {
      throw new IllegalStateException("the hold was released");
    }
    return GuardedWork.run(held, workKind, () -> work.run(this));
  }

  /**
   * Runs a job unless the named run is already recorded as done, and records the run when the job
   * returns. The job is interrupted as in {@link #runWhileHeld}.
   *
   * <p>If the process dies after the job's last step but before the run is recorded, the job can
   * run again.
   *
   * @param run the name of the run. It is remembered for ever, unless it has come from a {@link
   *     RunSchedule}
   * @return empty if the job ran, or the earlier run's record if the job was skipped
   * @throws LeaseLostException if a stop can have reached the job, in which case the run is not
   *     recorded. A hand-over request counts only if the job can have seen it
   * @throws CallInterruptedException if the job returned with an outside interrupt set, which also
   *     prevents the record
   * @throws RefusedException if the record cannot be written. This is also checked before the job
   *     starts
   * @throws IllegalStateException inside a transaction, which would commit after the record
   */
  public Optional<RecordedRun> once(String run, HeldTask<Exception> work) throws Exception {
    return NamedRun.perform(this, run, null, work);
  }

  /**
   * Runs a job like {@link #once(String, HeldTask)}, and keeps its record only for a time, as for
   * an idempotency key.
   *
   * @param keep counts from the end of the job, and is rounded up to seconds
   */
  public Optional<RecordedRun> once(String run, Duration keep, HeldTask<Exception> work)
      throws Exception {
    return NamedRun.perform(this, run, keep, work);
  }

  /** Returns the name of the run in progress under {@link #once}; empty if there is none. */
  public Optional<String> runName() {
    return held.runs().stream().reduce((outer, inner) -> inner);
  }

  HeldKey held() {
    return held;
  }

  /**
   * Releases the hold. Further calls do nothing. If the cluster is unreachable, the client retries
   * in the background until the lease ends.
   *
   * @throws LeaseLostException if the hold was lost before, so that its work may have overlapped
   *     with that of the next holder, or if the latest {@link #requireHeld} has told that work to
   *     stop. {@link #release} never throws for that
   */
  @Override
  public void close() {
    boolean isToReport =
        !givenBack.isDone() && (held.isHeld() || held.reason() != LossReason.CLOSED);
    if (!giveBack(false) && isToReport) {
      throw new LeaseLostException(
          "the lock was lost before it was released: " + key(),
          held.reason() == LossReason.CLOSED ? LossReason.REVOKED : held.reason());
    }
    LeaseLostException stop = reportedStop;
    if (stop != null && isToReport) {
      throw new LeaseLostException(
          "the work was told to stop: " + stop.getMessage(), stop.reason());
    }
  }

  /**
   * Releases this hold, as {@link #close} does, but never throws for a loss.
   *
   * @return whether it was certainly held until now; false if it was already lost or released
   */
  @CanIgnoreReturnValue
  public boolean release() {
    return giveBack(false);
  }

  @CanIgnoreReturnValue
  boolean giveBack(boolean isToWarn) {
    if (!givenBack.complete(null)) {
      return false;
    }
    long restNanos = restNanos();
    return restNanos <= 0
        ? release.release(isToWarn)
        : WorkScope.shield(() -> held.releaseAfter(restNanos, isToWarn));
  }

  /** Completes when the release begins, on the thread that releases. */
  CompletableFuture<Void> givenBack() {
    return givenBack;
  }

  /** Releases a hold that no work has used, without a wait. */
  void abandon() {
    held.releaseInBackground();
    givenBack.complete(null);
  }

  void addStage() {
    hasHadStage = true;
    users.incrementAndGet();
  }

  boolean hasHadStage() {
    return hasHadStage;
  }

  boolean hasSeveralUsers() {
    return users.get() > 1;
  }

  /** Closes this if its last user leaves; a direct future. */
  CompletableFuture<Boolean> leave() {
    return users.decrementAndGet() > 0
        ? CompletableFuture.completedFuture(true)
        : held.lease().whenRevoked().thenCompose(revoked -> closeAsync());
  }

  /** Closes this without blocking; a direct future. */
  private CompletableFuture<Boolean> closeAsync() {
    if (!givenBack.complete(null)) {
      return CompletableFuture.completedFuture(false);
    }
    long restNanos = restNanos();
    return restNanos <= 0 ? held.releaseAsync(true) : held.releaseAfterAsync(restNanos);
  }

  /** Returns how long the lock must stay taken after a release. */
  private long restNanos() {
    Long notBefore = notBeforeNanos;
    return notBefore == null || !held.isHeld() ? 0 : notBefore - held.context().clock().nanoTime();
  }
}
