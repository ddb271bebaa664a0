package io.leasehold.spring.boot;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Tracks the fenced calls in progress on one thread, and the transactions that they have open. */
final class FenceScope {
  private static final ThreadLocal<@Nullable FenceScope> CURRENT = new ThreadLocal<>();

  private record Call(FenceRequest fence, TransactionOutcomes outcomes) {}

  /** The outermost first. */
  private final Deque<Call> calls = new ArrayDeque<>();

  private final List<OpenTransaction> transactions = new ArrayList<>();

  private FenceScope() {}

  /** Returns this thread's scope; null outside fenced calls. */
  static @Nullable FenceScope current() {
    return CURRENT.get();
  }

  static void requireNoTransaction() {
    FenceScope scope = current();
    if (TransactionSynchronizationManager.isActualTransactionActive()
        || (scope != null && scope.locksFenceRows())) {
      throw new IllegalStateException(
          "fenced work cannot be called within a transaction, unless the same lock fences that transaction");
    }
  }

  /**
   * Fences this thread's transactions until {@link #leave}.
   *
   * @throws IllegalStateException if a transaction is open that lacks this fence
   */
  static FenceScope enter(FenceRequest fence, TransactionOutcomes outcomes) {
    FenceScope scope = Objects.requireNonNullElseGet(current(), FenceScope::new);
    if (!scope.isReenteredBy(fence)) {
      requireNoTransaction();
    }
    scope.calls.addLast(new Call(fence, outcomes));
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
    return fences().anyMatch(fence::hasSameLockAs)
        && transactions.stream().noneMatch(transaction -> transaction.lacks(fence));
  }

  private Stream<FenceRequest> fences() {
    return calls.stream().map(Call::fence);
  }

  /** Returns the fences of a manager's next transaction, the outermost first. */
  List<FenceRequest> fencesOf(AbstractPlatformTransactionManager manager) {
    List<FenceRequest> chosen = new ArrayList<>();
    for (Call call : calls) {
      FenceRequest fence = call.fence();
      if (fence.appliesTo(manager)
          && (fence.setsIdleTime() || chosen.stream().noneMatch(fence::hasSameLockAs))) {
        chosen.add(fence);
      }
    }
    return chosen;
  }

  /**
   * Returns whether committed fences already keep all former holders out of a manager's database.
   */
  boolean isCommittedIn(AbstractPlatformTransactionManager manager) {
    return fencesOf(manager).stream()
        .allMatch(
            fence ->
                fences()
                    .filter(fence::hasSameLockAs)
                    .anyMatch(same -> same.isCommittedIn(manager)));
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

  Optional<OpenTransaction> find(TransactionExecution status) {
    return transactions.stream().filter(transaction -> transaction.has(status)).findFirst();
  }

  /** Reports the outcome of a transaction to all calls that enclose it. */
  void report(Consumer<TransactionOutcomes> outcome) {
    calls.stream().map(Call::outcomes).forEach(outcome);
  }
}
