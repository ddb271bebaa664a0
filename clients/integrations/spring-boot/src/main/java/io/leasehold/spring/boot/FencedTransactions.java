package io.leasehold.spring.boot;

import io.leasehold.client.Hold;
import io.leasehold.client.Holds;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.SqlFence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.function.SingletonSupplier;

/**
 * Runs work in a Spring transaction that a {@link SqlFence} protects from former holders of a lock.
 * The transaction rolls back if the lock was at risk.
 *
 * <p>The auto-configured bean uses the application's only or primary transaction manager. Immutable
 * and thread-safe.
 */
public final class FencedTransactions {
  private final SingletonSupplier<AbstractPlatformTransactionManager> manager;
  private final @Nullable Duration maxIdle;

  /** Creates an instance for a manager with JDBC connections, which need not be a bean. */
  public FencedTransactions(PlatformTransactionManager manager) {
    this(SingletonSupplier.of(TransactionTracker.attach(manager)), null);
  }

  private FencedTransactions(
      SingletonSupplier<AbstractPlatformTransactionManager> manager, @Nullable Duration maxIdle) {
    this.manager = manager;
    this.maxIdle = maxIdle;
  }

  /** Finds the manager at the first use, since an application may have none or several. */
  static FencedTransactions lazy(Supplier<PlatformTransactionManager> manager) {
    return new FencedTransactions(
        SingletonSupplier.of(() -> TransactionTracker.attach(manager.get())), null);
  }

  /**
   * Returns a copy whose transactions the database ends after this long without a statement. The
   * default is the hold's TTL.
   */
  public FencedTransactions withMaxIdle(Duration maxIdle) {
    if (maxIdle.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException("maxIdle must be above 0: " + maxIdle);
    }
    return new FencedTransactions(manager, maxIdle);
  }

  /** Runs work that has no result in a fenced transaction; see {@link #call(Hold, Function)}. */
  public void run(Hold hold, Consumer<TransactionStatus> work) {
    run(List.of(hold), work);
  }

  /** Runs work that has no result in a transaction with the fences of several locks. */
  public void run(Holds holds, Consumer<TransactionStatus> work) {
    run(FenceRequest.list(holds), work);
  }

  @SuppressWarnings("try") // The suspension only has to end.
  private void run(List<Hold> holds, Consumer<TransactionStatus> work) {
    AbstractPlatformTransactionManager chosen = manager.obtain();
    FenceScope scope =
        FenceScope.enter(new FenceRequest(holds, chosen, maxIdle, new TransactionOutcomes()));
    try (ThreadTransactions.Suspension ended = ThreadTransactions.suspendIfEnded()) {
      new TransactionTemplate(chosen).executeWithoutResult(work);
    } finally {
      scope.leave();
    }
  }

  /**
   * Runs work in a fenced transaction, and returns its result. An exception rolls the transaction
   * back. The work joins an open transaction that the same hold fences.
   *
   * @throws LeaseLostException if the lock was lost or at risk, so that nothing is committed
   * @throws IllegalStateException within any other transaction, or if a managed entity has unsaved
   *     changes
   */
  public <T extends @Nullable Object> T call(Hold hold, Function<TransactionStatus, T> work) {
    return call(List.of(hold), work);
  }

  /** Runs work like {@link #call(Hold, Function)}, with the fences of several locks. */
  public <T extends @Nullable Object> T call(Holds holds, Function<TransactionStatus, T> work) {
    return call(FenceRequest.list(holds), work);
  }

  private <T extends @Nullable Object> T call(
      List<Hold> holds, Function<TransactionStatus, T> work) {
    List<T> result = new ArrayList<>(1);
    run(holds, status -> result.add(work.apply(status)));
    return result.get(0);
  }
}
