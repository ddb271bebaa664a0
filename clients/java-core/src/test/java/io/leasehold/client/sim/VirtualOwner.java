package io.leasehold.client.sim;

import io.leasehold.client.internal.Owner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/** Runs the timers of a client on virtual time. */
public final class VirtualOwner implements Owner {
  private final VirtualTime time;
  private final Executor owner;
  private volatile boolean isClosed;

  public VirtualOwner(VirtualTime time, Executor owner) {
    this.time = time;
    this.owner = owner;
  }

  @Override
  public void execute(Runnable task) {
    if (!isClosed) {
      owner.execute(task);
    }
  }

  @Override
  public Future<?> executeAt(long nanos, Runnable task) {
    CompletableFuture<Void> handle = new CompletableFuture<>();
    time.after(
        nanos - time.nanoTime(),
        () ->
            execute(
                () -> {
                  if (!handle.isDone()) {
                    task.run();
                  }
                }));
    return handle;
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
