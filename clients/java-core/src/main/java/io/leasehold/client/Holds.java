package io.leasehold.client;

import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.lock.EnclosingWork;
import io.leasehold.client.internal.lock.GuardedWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import javax.sql.DataSource;

/**
 * Gives the work of {@link LeaseClient#withLocks} the holds of its locks. It iterates in the order
 * in which the locks were taken. Any thread.
 */
public final class Holds implements Iterable<Hold> {
  private final SortedMap<Bytes, Hold> byName = new TreeMap<>();

  /** Takes the holds by the names that the caller has given them. */
  Holds(Map<String, Hold> holds) {
    holds.forEach((name, hold) -> byName.put(Bytes.of(name), hold));
  }

  /**
   * Returns the hold of one lock, which has that lock's fencing token.
   *
   * @throws IllegalArgumentException if the call has not taken a lock of this name
   */
  public Hold get(String name) {
    Hold hold = byName.get(Bytes.of(name));
    if (hold == null) {
      throw new IllegalArgumentException("lock " + name + " is not among " + byName.keySet());
    }
    return hold;
  }

  @Override
  public Iterator<Hold> iterator() {
    return all().iterator();
  }

  List<Hold> all() {
    return List.copyOf(byName.values());
  }

  /**
   * Checks all locks, as {@link Hold#requireHeld} checks one.
   *
   * @throws LeaseLostException if any of the locks is lost, or has been at risk
   */
  public void requireHeld() {
    forEach(Hold::requireHeld);
  }

  /** Returns a future that completes when {@link Hold#atRisk} does for any of the locks. */
  public CompletableFuture<Void> atRisk() {
    CompletableFuture<?>[] risks =
        all().stream().map(Hold::atRisk).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.anyOf(risks).thenApply(first -> null);
  }

  /**
   * Keeps the locks beyond the end of the work, until a stage that the work has started completes.
   * There is no thread to interrupt then, so the stage must check {@link #requireHeld} or {@link
   * #atRisk}.
   *
   * @return the stage's outcome, or a {@link LeaseLostException} if a lock was at risk. Unless
   *     other work still uses the locks, it completes after their release. Cancelling it releases
   *     nothing
   */
  public <T> CompletableFuture<T> keepUntil(CompletionStage<T> stage) {
    CompletableFuture<?> done = stage.handle((value, failure) -> true).toCompletableFuture();
    CompletionStage<T> guarded = stage;
    List<CompletableFuture<?>> releases = new ArrayList<>();
    for (Hold hold : this) {
      hold.addStage();
      CompletionStage<T> inner = guarded;
      guarded = GuardedWork.start(hold.held(), new EnclosingWork(List.of()), () -> inner);
    }
    CompletionStage<T> outcome = guarded;
    // The outcome fails early if a lock is at risk already.
    CompletableFuture<?> ended =
        done.thenCombine(outcome.handle((value, failure) -> true), (first, second) -> true);
    for (Hold hold : this) {
      releases.add(
          CompletableFuture.anyOf(ended, whenLost(hold)).thenCompose(over -> hold.leave()));
    }
    releases.add(ended);
    return CallFutures.on(
        all().get(0).held().context().executors().lockResults(),
        CompletableFuture.allOf(releases.toArray(CompletableFuture<?>[]::new))
            .thenCompose(left -> outcome));
  }

  /**
   * A stage that never completes must not keep the callers of this process from a lock that it has
   * lost.
   */
  private static CompletableFuture<?> whenLost(Hold hold) {
    return hold.held()
        .ended()
        .thenCompose(
            reason ->
                reason == LossReason.CLOSED
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(true));
  }

  /** Calls {@link Hold#leave} for all holds; a direct future. */
  CompletableFuture<Void> leave() {
    return CompletableFuture.allOf(
        all().stream().map(Hold::leave).toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Runs a transaction like {@link Hold#transaction(DataSource, TransactionTask)}, with the fences
   * of all locks. It raises them in the order of the locks, and rolls back if any lock was at risk.
   */
  public <E extends Exception> void transaction(
      DataSource database, TransactionTask<Connection, E> work) throws SQLException, E {
    transaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a transaction like {@link #transaction(DataSource, TransactionTask)}, through an adapter.
   */
  public <T, E extends Exception> void transaction(
      TransactionAdapter<T> database, TransactionTask<T, E> work) throws SQLException, E {
    database.run(all(), work);
  }

  /**
   * Runs a transaction like {@link #transaction(DataSource, TransactionTask)}, and returns the
   * work's result.
   */
  public <R, E extends Exception> R callInTransaction(
      DataSource database, TransactionWork<Connection, R, E> work) throws SQLException, E {
    return callInTransaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a transaction like {@link #transaction(TransactionAdapter, TransactionTask)}, and returns
   * the work's result.
   */
  public <T, R, E extends Exception> R callInTransaction(
      TransactionAdapter<T> database, TransactionWork<T, R, E> work) throws SQLException, E {
    return database.call(all(), work);
  }
}
