package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

/** Tracks the fenced calls in progress on one thread, and the transactions that they have open. */
final class FenceScope {
  private static final ThreadLocal<@Nullable FenceScope> CURRENT = new ThreadLocal<>();

  /** The outermost first. */
  private final Deque<FenceRequest> calls = new ArrayDeque<>();

  private final List<OpenTransaction> transactions = new ArrayList<>();

  /** The latest fence that each manager has committed. */
  private final Map<AbstractPlatformTransactionManager, TransactionFence> committed =
      new HashMap<>();

  private FenceScope() {}

  /** Returns this thread's scope; null outside fenced calls. */
  static @Nullable FenceScope current() {
    return CURRENT.get();
  }

  static void requireNoTransaction() {
    FenceScope scope = current();
    if (ThreadTransactions.isInTransaction() || (scope != null && scope.locksFenceRows())) {
      throw new IllegalStateException(
          "fenced work cannot be called within a transaction, unless the same locks fence that transaction."
              + " Take all locks first, and begin the transaction under them");
    }
  }

  /**
   * Fences this thread's transactions until {@link #leave}.
   *
   * @throws IllegalStateException if a transaction is open that lacks this fence
   */
  static FenceScope enter(FenceRequest fence) {
    FenceScope scope = Objects.requireNonNullElseGet(current(), FenceScope::new);
    if (!scope.isReenteredBy(fence)) {
      requireNoTransaction();
    }
    scope.calls.addLast(fence);
    CURRENT.set(scope);
    return scope;
  }

  void leave() {
    calls.removeLast();
    if (calls.isEmpty()) {
      CURRENT.remove();
    }
  }

  private boolean isReenteredBy(FenceRequest fence) {
    return TransactionFence.containsAll(holdsOf(calls.stream()), fence.holds())
        && transactions.stream()
            .allMatch(open -> !fence.appliesTo(open.manager) || open.isFencedBy(fence.holds()));
  }

  private static List<Hold> holdsOf(Stream<FenceRequest> fences) {
    return fences.flatMap(fence -> fence.holds().stream()).toList();
  }

  private Stream<FenceRequest> callsOf(AbstractPlatformTransactionManager manager) {
    return calls.stream().filter(call -> call.appliesTo(manager));
  }

  /** Returns the holds that fence a manager's next transaction. */
  List<Hold> holdsOf(AbstractPlatformTransactionManager manager) {
    return holdsOf(callsOf(manager));
  }

  /** Returns the fence of a manager's next transaction; null if no call fences that manager. */
  @Nullable TransactionFence nextFence(AbstractPlatformTransactionManager manager) {
    List<Hold> holds = holdsOf(manager);
    Duration maxIdle =
        callsOf(manager)
            .flatMap(call -> Stream.ofNullable(call.maxIdle()))
            .reduce((outer, inner) -> inner)
            .orElse(null);
    return holds.isEmpty()
        ? null
        : new TransactionFence(
            holds, maxIdle, committed.get(manager), fence -> committed.put(manager, fence));
  }

  /**
   * Returns whether a committed fence already keeps all former holders out of a manager's database.
   */
  boolean isCommittedIn(AbstractPlatformTransactionManager manager) {
    TransactionFence latest = committed.get(manager);
    return latest != null && latest.covers(holdsOf(manager));
  }

  /** Returns whether the latest committed fence can protect a read-only transaction. */
  boolean canReadIn(AbstractPlatformTransactionManager manager) {
    TransactionFence latest = committed.get(manager);
    return latest != null && latest.hasOnly(holdsOf(manager));
  }

  boolean locksFenceRows() {
    return transactions.stream().anyMatch(OpenTransaction::locksFenceRows);
  }

  void add(OpenTransaction transaction) {
    transactions.add(transaction);
  }

  void remove(OpenTransaction transaction) {
    transactions.remove(transaction);
  }

  /** Reports the outcome of a transaction to all calls that enclose it. */
  void report(Consumer<TransactionOutcomes> outcome) {
    calls.stream().map(FenceRequest::outcomes).forEach(outcome);
  }
}
