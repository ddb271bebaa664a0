package io.leasehold.conformance;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Keeps the work of a transaction open on its own thread, and passes the suite's commands to it.
 */
final class OpenTransaction {
  /** Answers a command inside the work. */
  interface Commands {
    String answer(String command) throws Exception;
  }

  /** Makes the call under test, with the given work. */
  interface Call {
    void run(Consumer<Commands> work) throws Exception;
  }

  private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>();
  private final CompletableFuture<Commands> begun = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Belongs to the work's thread. */
  private boolean isDone;

  private OpenTransaction() {}

  /** Returns once the work has begun, or throws what prevented that. */
  static OpenTransaction begin(Call call) throws Exception {
    OpenTransaction open = new OpenTransaction();
    new Thread(() -> open.run(call)).start();
    resultOf(open.begun);
    return open;
  }

  private void run(Call call) {
    try {
      call.run(this::work);
      ended.complete(null);
    } catch (Throwable e) {
      begun.completeExceptionally(e);
      ended.completeExceptionally(e);
    }
  }

  private void work(Commands commands) {
    begun.complete(commands);
    try {
      while (!isDone) {
        steps.take().run();
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  String ask(String command) throws Exception {
    FutureTask<String> step = new FutureTask<>(() -> begun.join().answer(command));
    steps.add(step);
    return resultOf(step);
  }

  /** Lets the work return or throw, and throws unless the transaction is committed. */
  void end(boolean isSuccess) throws Exception {
    steps.add(
        () -> {
          isDone = true;
          if (!isSuccess) {
            throw new IllegalStateException("the work has failed");
          }
        });
    resultOf(ended);
  }

  private static <T> T resultOf(Future<T> future) throws Exception {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }
}
