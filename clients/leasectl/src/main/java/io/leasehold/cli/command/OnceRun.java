package io.leasehold.cli.command;

import io.leasehold.client.DistributedLock;
import io.leasehold.client.HeldTask;
import io.leasehold.client.Hold;
import io.leasehold.client.RecordedRun;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Checks and records the run of {@code lock --once}, while the lock's thread waits for the command.
 *
 * <p>{@link Hold#once} runs on a thread of its own, because it interrupts its job after a risk. The
 * command has its own guard, and the wait for it must go on.
 */
final class OnceRun implements AutoCloseable {
  private final CompletableFuture<Void> begun = new CompletableFuture<>();

  /** Cancelled if the command has not succeeded, which fails the job. */
  private final CompletableFuture<Void> succeeded = new CompletableFuture<>();

  private final CompletableFuture<Optional<RecordedRun>> ended = new CompletableFuture<>();

  private OnceRun() {}

  /** Begins a run under a lock that this thread holds; {@code keep} is null for no limit. */
  static OnceRun begin(DistributedLock lock, String name, @Nullable Duration keep)
      throws InterruptedException {
    Hold hold = holdOf(lock);
    OnceRun run = new OnceRun();
    Thread thread = new Thread(() -> run.perform(hold, name, keep), "leasectl-run");
    thread.setDaemon(true);
    thread.start();
    return run;
  }

  private static Hold holdOf(DistributedLock lock) throws InterruptedException {
    try {
      return lock.runWhileHeld(hold -> hold);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw unchecked(e);
    }
  }

  private void perform(Hold hold, String name, @Nullable Duration keep) {
    HeldTask<Exception> job =
        own -> {
          begun.complete(null);
          succeeded.join();
        };
    try {
      ended.complete(keep == null ? hold.once(name, job) : hold.once(name, keep, job));
    } catch (Exception | Error e) {
      ended.completeExceptionally(e);
    }
  }

  /** Returns the record of this run if it was done already; empty if the command may start. */
  Optional<RecordedRun> earlier() throws InterruptedException {
    await(CompletableFuture.anyOf(begun, ended));
    return ended.getNow(Optional.empty());
  }

  /** Records that the command has succeeded. Fails as {@link Hold#once} does. */
  void record() throws InterruptedException {
    succeeded.complete(null);
    await(ended);
  }

  private static void await(CompletableFuture<?> step) throws InterruptedException {
    try {
      step.get();
    } catch (ExecutionException e) {
      throw unchecked(e.getCause());
    }
  }

  private static RuntimeException unchecked(@Nullable Throwable cause) {
    return cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
  }

  /** Ends the run. It has no record unless {@link #record} has returned. */
  @Override
  public void close() {
    succeeded.cancel(false);
  }
}
