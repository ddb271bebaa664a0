package io.leasehold.spring.boot;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Tracks how far the application's shutdown has come. Any thread. */
final class Shutdown {
  private final CountDownLatch begun = new CountDownLatch(1);
  private volatile boolean areJobsInterrupted;

  void begin() {
    begun.countDown();
  }

  boolean hasBegun() {
    return begun.getCount() == 0;
  }

  boolean beginsWithin(Duration time) throws InterruptedException {
    return begun.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Notes that the scheduler interrupts its jobs, so that one that returns may be unfinished. */
  void interruptJobs() {
    areJobsInterrupted = true;
    begin();
  }

  boolean areJobsInterrupted() {
    return areJobsInterrupted;
  }
}
