package io.leasehold.spring.boot;

import io.leasehold.client.HoldsCall;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Applies the attributes of a {@link Locked} method to its transactions. It keeps Spring's
 * transaction classes optional.
 */
interface MethodTransactions {
  /** Serves an application without Spring's transactions. */
  MethodTransactions NONE =
      new MethodTransactions() {
        @Override
        public <T> T aroundNewLock(
            LockedMethod method, @Nullable Object[] arguments, Callable<T> call) throws Exception {
          return call.call();
        }

        @Override
        public <T> HoldsCall<T, Exception> fence(
            HoldsCall<T, Exception> work, LockedMethod method, TransactionOutcomes outcomes) {
          throw new IllegalStateException(NEEDS_JDBC);
        }
      };

  String NEEDS_JDBC = "@Locked(fenced = true) needs spring-jdbc";

  /**
   * Runs a call that waits for a lock which this thread does not hold yet, and then runs the
   * method.
   */
  <T> T aroundNewLock(LockedMethod method, @Nullable Object[] arguments, Callable<T> call)
      throws Exception;

  /**
   * Returns the work with its transactions fenced.
   *
   * @param outcomes receives how the work's transactions end
   */
  <T> HoldsCall<T, Exception> fence(
      HoldsCall<T, Exception> work, LockedMethod method, TransactionOutcomes outcomes);
}
