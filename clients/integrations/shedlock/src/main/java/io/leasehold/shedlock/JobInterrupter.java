package io.leasehold.shedlock;

/** Interrupts the thread of a job at most once, and never after the job has ended. Any thread. */
final class JobInterrupter {
  private final Thread job;
  private boolean isStopped;
  private boolean hasInterrupted;

  /** Whether the thread's interrupt flag was already set when this object interrupted it. */
  private boolean wasMarked;

  JobInterrupter(Thread job) {
    this.job = job;
  }

  /** Returns whether the thread was interrupted by this call. */
  synchronized boolean interrupt() {
    if (isStopped || hasInterrupted) {
      return false;
    }
    hasInterrupted = true;
    wasMarked = job.isInterrupted();
    job.interrupt();
    return true;
  }

  /**
   * Prevents further interrupts. Clears its own interrupt if the job has not noticed it, but keeps
   * one from another source.
   */
  synchronized void stop() {
    isStopped = true;
    if (hasInterrupted && !wasMarked && Thread.currentThread().equals(job)) {
      Thread.interrupted();
    }
  }
}
