package io.leasehold.client;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses a result that stands for work which would run after its lock's release. Stateless. */
final class FinishedWork {
  /** These are names, since the libraries may be missing. */
  private static final Set<String> PUBLISHERS =
      Set.of(
          "java.util.concurrent.Flow$Publisher",
          "org.reactivestreams.Publisher",
          "io.reactivex.rxjava3.core.CompletableSource",
          "io.reactivex.rxjava3.core.MaybeSource",
          "io.reactivex.rxjava3.core.ObservableSource",
          "io.reactivex.rxjava3.core.SingleSource",
          "io.smallrye.mutiny.Uni",
          "kotlinx.coroutines.flow.Flow");

  private static final ClassValue<Boolean> IS_PUBLISHER =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return PUBLISHERS.contains(type.getName())
              || Stream.concat(
                      Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                  .anyMatch(this::get);
        }
      };

  private FinishedWork() {}

  static <T extends @Nullable Object> T require(T result) {
    if (result != null && (isPending(result) || IS_PUBLISHER.get(result.getClass()))) {
      throw new IllegalStateException(
          "the work has returned an unfinished "
              + result.getClass().getName()
              + ", whose work runs without the lock. Wait for its result inside the work, or use"
              + " LeaseClient.withLockAsync");
    }
    return result;
  }

  private static boolean isPending(Object result) {
    // A minimal stage is a future whose isDone throws.
    return result instanceof CompletionStage<?> stage
        ? !stage.toCompletableFuture().isDone()
        : result instanceof Future<?> future && !future.isDone();
  }
}
