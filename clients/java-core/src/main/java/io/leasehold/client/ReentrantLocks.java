package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Runs work under locks that share the lease of a session, and that a thread may enter again. It is
 * meant for frameworks, whose nested calls cannot pass a {@link Hold} on. Thread-safe.
 *
 * <p>A call waits through outages and the loss of the lease. It reports a busy lock only if the
 * cluster still answers at the end of the wait, and otherwise throws {@link UnavailableException}.
 */
public final class ReentrantLocks implements LockCalls {
  /** How long the cluster may take to show that it answers. */
  private static final Duration PROBE_MAX = Duration.ofSeconds(2);

  private final Session session;
  private final String prefix;
  final LocalTurns turns = new LocalTurns();

  /** The holds under which a thread works, by their names without the prefix. */
  @SuppressWarnings("ThreadLocalUsage") // Two instances do not share their locks.
  private final ThreadLocal<Map<String, Hold>> entered = ThreadLocal.withInitial(Map::of);

  /**
   * Creates an instance whose locks end with the session.
   *
   * @param session from {@link LeaseClient#startSession}, and used for nothing else
   * @param prefix the prefix of the locks' names in the cluster
   */
  public ReentrantLocks(Session session, String prefix) {
    this.session = session;
    this.prefix = prefix;
  }

  /** Returns the hold of a lock under which this thread works. */
  public Optional<Hold> currentHold(String name) {
    return Optional.ofNullable(entered.get().get(name));
  }

  @Override
  public <T, E extends Exception> T callWithLock(
      String name, LockOptions options, HeldCall<T, E> work) throws E, InterruptedException {
    return callWithLocks(List.of(name), options, holds -> work.call(holds.get(name)));
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if the options set a TTL, or limit a hold that is entered
   *     again
   * @throws IllegalStateException if this thread has passed one of the locks to {@link
   *     Holds#keepUntil}, and that stage is pending
   */
  @Override
  @SuppressWarnings("unchecked") // any other checked exception is the work's
  public <T, E extends Exception> T callWithLocks(
      Collection<String> names, LockOptions options, HoldsCall<T, E> work)
      throws E, InterruptedException {
    if (options.ttl != null) {
      throw new IllegalArgumentException(
          "these locks share one lease, so a call cannot set their TTL; use LeaseClient.withLock for that");
    }
    List<String> sorted = MultiLockCall.sorted(names);
    Map<String, Hold> holds = new HashMap<>();
    sorted.forEach(name -> currentHold(name).ifPresent(hold -> holds.put(name, hold)));
    List<String> missing =
        sorted.stream().filter(name -> !holds.containsKey(name)).map(prefix::concat).toList();
    Callable<T> call = () -> takeAndRun(missing, options, holds, work);
    for (Map.Entry<String, Hold> again : holds.entrySet()) {
      requireReentrant(again.getKey(), again.getValue(), options);
      Hold hold = again.getValue();
      Callable<T> inner = call;
      call = () -> hold.runWhileHeld(same -> inner.call());
    }
    try {
      return call.call();
    } catch (InterruptedException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw (E) e;
    }
  }

  private static void requireReentrant(String name, Hold hold, LockOptions options) {
    if (hold.hasSeveralUsers()) {
      throw new IllegalStateException(
          "lock "
              + name
              + " is kept for a future that an earlier call has returned; wait for that future first");
    }
    if (options.maxHold != null) {
      throw new IllegalArgumentException(
          "this thread holds lock " + name + " already; set maxHold on the call that takes it");
    }
  }

  private <T> T takeAndRun(
      List<String> missing, LockOptions options, Map<String, Hold> holds, HoldsCall<T, ?> work)
      throws Exception {
    if (missing.isEmpty()) {
      return FinishedWork.require(work.call(new Holds(holds)));
    }
    if (options.guardsDatabase) {
      // The acquisition would refuse the call only after its turn has come.
      EnclosingTransactions.requireNoneForLock(missing.get(0));
    }
    return new MultiLockCall(session.context().clock(), missing, options, this::acquire)
        .run(
            taken -> {
              missing.forEach(name -> holds.put(name.substring(prefix.length()), taken.get(name)));
              return enter(holds, work);
            });
  }

  private <T> T enter(Map<String, Hold> holds, HoldsCall<T, ?> work) throws Exception {
    Map<String, Hold> outer = entered.get();
    Map<String, Hold> all = new HashMap<>(outer);
    all.putAll(holds);
    entered.set(all);
    try {
      return work.call(new Holds(holds));
    } finally {
      entered.set(outer);
    }
  }

  private Hold acquire(MultiLockCall call, String name) throws InterruptedException {
    Session owner = session.inClusterOf(name);
    LocalTurns.Turn turn = turns.join(name);
    if (!await(turn, owner, call.timeout.leftNanos())) {
      if (!turn.isHeldSafely()) {
        requireAnswer(owner.context(), name);
      }
      throw new NotAcquiredException("lock " + name + " was not free within the wait");
    }
    try {
      HeldKey key = call.await(owner.context(), name, owner.anyLease());
      Hold hold = Hold.of(key, key::release);
      turn.holder = hold;
      var unused = hold.givenBack().thenRun(turn::end);
      return hold;
    } catch (Throwable e) {
      turn.end();
      // Without a wait, the lock is busy by the cluster's latest answer.
      if (e instanceof NotAcquiredException && !Duration.ZERO.equals(call.options.maxWait)) {
        requireAnswer(owner.context(), name);
      }
      throw e;
    }
  }

  private static boolean await(LocalTurns.Turn turn, Session owner, long nanos)
      throws InterruptedException {
    if (turn.holder == null) {
      return turn.await(nanos);
    }
    Future<?> warning = owner.context().scheduler().after(owner.ttl().toNanos(), turn::warnOfStage);
    try {
      return turn.await(nanos);
    } finally {
      warning.cancel(false);
    }
  }

  /** Throws during an outage, which a caller in a queue cannot tell from a busy lock. */
  private static void requireAnswer(LockContext context, String name) {
    CompletableFuture<Boolean> isAnswered =
        context
            .keys()
            .forLocks()
            .found(Read.of(KeyRange.of(WaitQueue.of(name).key(0, 0))))
            .handle(
                (found, failure) ->
                    failure == null || CallFutures.unwrapped(failure) instanceof RefusedException);
    if (!CallFutures.await(context.scheduler().within(PROBE_MAX.toNanos(), isAnswered))
        || !isAnswered.join()) {
      throw new UnavailableException(
          "no member answered at the end of the wait for lock " + name, null);
    }
  }
}
