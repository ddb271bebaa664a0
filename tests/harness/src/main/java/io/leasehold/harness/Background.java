package io.leasehold.harness;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Runs a blocking call on a daemon thread of its own, so that a test can act while it waits. */
public final class Background {
  private Background() {}

  public static <T> CompletableFuture<T> call(Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(
            () -> {
              try {
                result.complete(call.call());
              } catch (Exception | Error e) {
                result.completeExceptionally(e);
              }
            },
            "background-call");
    thread.setDaemon(true);
    thread.start();
    return result;
  }
}
