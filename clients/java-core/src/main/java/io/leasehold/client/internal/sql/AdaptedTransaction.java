package io.leasehold.client.internal.sql;

import io.leasehold.client.TransactionWork;
import java.util.concurrent.Callable;

/** Runs a fenced transaction through a database library. One thread. */
public final class AdaptedTransaction<T, R> {
  private final SqlLibrary<T> library;
  private final Fence fence;
  private final TransactionWork<T, R, ?> work;

  /** Returns or throws what the latest attempt did; a library may retry its transaction. */
  private Callable<R> outcome =
      () -> {
        throw new IllegalStateException(
            "the adapter's transaction function returned before the work had run");
      };

  /** Carries a checked exception through the library, which rolls back for it. */
  private static final class CheckedFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Exception failure;

    CheckedFailure(Exception failure) {
      super(failure);
      this.failure = failure;
    }
  }

  public AdaptedTransaction(SqlLibrary<T> library, Fence fence, TransactionWork<T, R, ?> work) {
    this.library = library;
    this.fence = fence;
    this.work = work;
  }

  /** Returns the work's result once it is committed. */
  public R run() throws Exception {
    try {
      library.inTransaction(this::attempt);
    } catch (CheckedFailure e) {
      for (Throwable suppressed : e.getSuppressed()) {
        e.failure.addSuppressed(suppressed);
      }
      throw e.failure;
    }
    return outcome.call();
  }

  private void attempt(T transaction) {
    try {
      R result = runFenced(transaction);
      outcome = () -> result;
    } catch (Exception e) {
      outcome =
          () -> {
            throw e;
          };
      throw e instanceof RuntimeException unchecked ? unchecked : new CheckedFailure(e);
    }
  }

  private R runFenced(T transaction) throws Exception {
    R result;
    try {
      fence.raise(new AdaptedSession<>(library, transaction));
      fence.requireNoRisk();
      result = work.run(transaction);
      fence.requireCommittable();
    } finally {
      // After the commit, the connection is out of reach.
      fence.restore();
    }
    fence.requireNoRisk();
    return result;
  }
}
