package io.leasehold.jepsen.client;

/** Repeats a step on a daemon thread of its own until it is closed. The step does the waiting. */
public final class RepeatingTask implements AutoCloseable {
  private static final long END_MILLIS_MAX = 5000;

  private final Thread thread;

  /** Runs one round, counted from 0. */
  public interface Step {
    void run(long round) throws InterruptedException;
  }

  public RepeatingTask(String name, Step step) {
    thread = new Thread(() -> repeat(step), name);
    thread.setDaemon(true);
    thread.start();
  }

  private static void repeat(Step step) {
    try {
      for (long round = 0; true; round++) {
        step.run(round);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(END_MILLIS_MAX);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
