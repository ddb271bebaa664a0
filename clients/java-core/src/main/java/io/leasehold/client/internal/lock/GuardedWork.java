package io.leasehold.client.internal.lock;

import io.leasehold.client.CallInterruptedException;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import io.leasehold.client.LossReason;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one piece of work under a lock, permit or leadership, and remembers the first stop that
 * reaches it. Any thread may stop it.
 *
 * <table>
 * <caption>The states of work</caption>
 * <tr><th>state<th>begins when<th>further steps<th>the call, whatever the work returned
 * <tr><td>RUNNING<td>the work begins<td>may begin<td>fails only if the lock is lost by then
 * <tr><td>STOPPED<td>the lock is at risk or lost, or the work is told to stop; it is never left<td>fail<td>fails
 * <tr><td>RELEASED<td>the work itself releases its lock, or closes its client<td>may begin under other locks<td>fails if the lock was at risk or is lost
 * </table>
 */
public final class GuardedWork {
  /** Lists how work relates to its hold. */
  public enum Kind {
    /** The hold may outlast the work, and is usable again after it. */
    BORROWS_HOLD,
    /** The hold was acquired for this work alone. */
    OWNS_HOLD,
    /** The work is a job, whose run is recorded unless a stop can have reached it. */
    RUN
  }

  private enum State {
    RUNNING,
    STOPPED,
    RELEASED
  }

  final HeldKey held;
  private final Kind kind;

  /** The work under other holds within which this began. */
  private final EnclosingWork enclosing;

  /** Null for asynchronous work, which has no thread to interrupt. */
  private final @Nullable WorkScope scope;

  private final long riskMark;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Passes a stop on to the waits and the work inside this. */
  final Set<Runnable> stopListeners = ConcurrentHashMap.newKeySet();

  /** The thread of blocking work, or of the function that is starting asynchronous work. */
  private volatile @Nullable Thread worker = Thread.currentThread();

  private volatile @Nullable Stop stop;
  private volatile boolean hasEndedItsHold;
  private volatile boolean wasInterruptedFromOutside;

  private GuardedWork(HeldKey held, Kind kind, EnclosingWork enclosing, @Nullable WorkScope scope) {
    this.held = held;
    this.kind = kind;
    this.enclosing = enclosing.except(kind == Kind.OWNS_HOLD ? held.stops().group : Set.of(held));
    this.scope = scope;
    riskMark = held.stops().riskMark();
  }

  /**
   * Runs work on this thread, unless it would have to stop already.
   *
   * @throws LeaseLostException if the work was told to stop. Then only the work itself can know how
   *     far it got, whatever it returned or threw
   */
  @SuppressWarnings("NullAway") // Without a failure, the result is the task's.
  public static <T> T run(HeldKey held, Kind kind, Callable<T> task) throws Exception {
    WorkScope scope = WorkScope.open();
    GuardedWork work = new GuardedWork(held, kind, EnclosingWork.ofThisThread(), scope);
    scope.enter(work);
    boolean hasBegun = false;
    T result = null;
    Exception failure = null;
    try {
      work.begin();
      hasBegun = true;
      result =
          held.guardsDatabase()
              ? EnclosingTransactions.framework().runUnderLock(work::beginTransaction, task)
              : task.call();
      work.requireRecordable();
    } catch (Exception e) {
      failure = e;
    } finally {
      scope.leave(failure);
      // Nested work under one hold shares one interrupt, since a second would hit its clean-up.
      if (!hasBegun || work.enclosing.isStopped()) {
        WorkScope.interruptAgain(failure);
      }
      work.end();
      held.lease().awaitRevoke();
    }
    LeaseLostException loss = work.lossInsteadOf(failure);
    if (loss != null) {
      if (failure instanceof InterruptedException && !work.isStopped()) {
        // An outside interrupt, which the caller would otherwise miss.
        Thread.currentThread().interrupt();
      }
      throw loss;
    } else if (failure != null) {
      throw failure;
    }
    return result;
  }

  /** Runs work that owns several holds. It gets one interrupt, however many of them are at risk. */
  public static <T> T runUnderAll(List<HeldKey> keys, Callable<T> task) throws Exception {
    Set<HeldKey> group = Set.copyOf(keys);
    Callable<T> nested = task;
    for (HeldKey key : keys) {
      key.stops().group = group;
      Callable<T> inner = nested;
      nested = () -> run(key, Kind.OWNS_HOLD, inner);
    }
    return nested.call();
  }

  /** Starts work that ends with its stage, and returns its outcome as {@link #run} does. */
  public static <T> CompletableFuture<T> start(
      HeldKey held, EnclosingWork enclosing, Supplier<? extends CompletionStage<T>> task) {
    GuardedWork work = new GuardedWork(held, Kind.OWNS_HOLD, enclosing, null);
    CompletableFuture<T> stage =
        CompletableFuture.runAsync(work::begin, Runnable::run).thenCompose(begun -> task.get());
    work.worker = null;
    return stage.handle(
        (result, wrapped) -> {
          Throwable failure = wrapped == null ? null : CallFutures.unwrapped(wrapped);
          LeaseLostException loss = work.lossInsteadOf(failure);
          work.end();
          if (loss != null || failure != null) {
            throw new CompletionException(loss == null ? failure : loss);
          }
          return result;
        });
  }

  /** Returns what work has thrown, apart from the signs of its stop; null for nothing. */
  public static @Nullable Throwable ownFailure(@Nullable Throwable failure) {
    if (!(failure instanceof LeaseLostException)) {
      return failure;
    }
    return Stream.of(failure.getSuppressed())
        .filter(
            own ->
                !(own instanceof InterruptedException || own instanceof CallInterruptedException))
        .findFirst()
        .orElse(null);
  }

  private void begin() {
    held.stops().add(this);
    held.addWork(ended, thread -> thread.equals(worker));
    if (kind == Kind.OWNS_HOLD) {
      enclosing.onStop(ended, held.stops()::completeSignals);
    }
    if (held.lease().isClosed()) {
      throw held.lease().lost(LossReason.CLOSED);
    } else if (held.state() != LeaseState.ALIVE) {
      throw held.notSafe("the work did not begin");
    }
    enclosing.requireNoStop();
    if (kind != Kind.BORROWS_HOLD) {
      held.stops().requireSafe();
    }
  }

  private void end() {
    held.stops().remove(this);
    ended.complete(null);
  }

  void stop(Stop reason) {
    if (isOnThisThread() && reason != Stop.LEADERSHIP_CLOSED) {
      // Work that releases its own key, or finds the risk itself, needs no interrupt.
      hasEndedItsHold = reason == Stop.ENDED;
    } else if (scope != null) {
      // Asynchronous work learns of the stop from its hold instead.
      scope.stop(held, reason);
      stopListeners.forEach(Runnable::run);
    }
  }

  void markStopped(Stop reason) {
    stop = reason;
  }

  boolean isStopped() {
    return stop != null;
  }

  private State state() {
    if (isStopped()) {
      return State.STOPPED;
    } else if (hasEndedItsHold) {
      return held.reason() == LossReason.CLOSED ? State.RELEASED : State.STOPPED;
    }
    return wasAtRisk() ? State.STOPPED : State.RUNNING;
  }

  /** A risk after the work's end does not count, since calls that it has started may outlive it. */
  boolean mustStop() {
    return ended.isDone() ? isStopped() : state() == State.STOPPED;
  }

  private Optional<Runnable> beginTransaction() {
    return state() == State.RELEASED
        ? Optional.empty()
        : Optional.of(() -> held.stops().requireCommittable(riskMark));
  }

  private boolean isOnThisThread() {
    return Thread.currentThread().equals(worker);
  }

  /** Returns whether this is asynchronous work, other than a function that this thread is in. */
  boolean isPendingStage() {
    return scope == null && !isOnThisThread();
  }

  boolean wasAtRisk() {
    return riskMark < held.stops().riskMark();
  }

  /** Returns whether a stop of the enclosing work applies to all users of this work's hold. */
  boolean stopsItsHold() {
    return kind == Kind.OWNS_HOLD && enclosing.isStopped();
  }

  void requireNoEnclosingStop() {
    if (isOnThisThread() || stopsItsHold()) {
      enclosing.requireNoStop();
    }
  }

  /**
   * Throws if this is a run that a stop can have reached. Both commit and record make this test.
   */
  void requireRecordable() {
    if (kind != Kind.RUN) {
      return;
    }
    requireUnaware();
    enclosing.works().forEach(GuardedWork::requireUnaware);
    if (wasInterruptedFromOutside || (scope != null && scope.hasOutsideInterrupt())) {
      wasInterruptedFromOutside = true;
      throw new CallInterruptedException(
          "the job's thread was interrupted", new InterruptedException());
    }
  }

  private void requireUnaware() {
    String consequence = "the run is not recorded";
    if (isStopped() || wasAtRisk() || held.stops().requested() != null) {
      throw stopped(consequence);
    } else if (held.handOvers().isKnownToHolder()) {
      throw held.stopped(Stop.HAND_OVER, consequence);
    }
  }

  LeaseLostException stopped(String consequence) {
    Stop reason = stop;
    return reason == null ? held.notSafe(consequence) : held.stopped(reason, consequence);
  }

  private boolean failsItsCall() {
    return switch (state()) {
      case RUNNING -> held.isLost();
      case STOPPED -> true;
      // A job that has closed its client can still record its run.
      case RELEASED -> wasAtRisk() || (held.isLost() && !(kind == Kind.RUN && held.mayWrite()));
    };
  }

  /** Returns the exception that replaces the work's own result or failure; null if none does. */
  private @Nullable LeaseLostException lossInsteadOf(@Nullable Throwable failure) {
    if (failure instanceof LeaseLostException || !failsItsCall()) {
      return null;
    }
    LeaseLostException loss = stopped("the work was told to stop");
    if (failure != null) {
      loss.addSuppressed(failure);
    }
    return loss;
  }
}
