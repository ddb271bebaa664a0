package io.leasehold.jepsen.client;

import java.util.concurrent.atomic.AtomicLong;

/** Allocates client process numbers that are unique within a run. Thread-safe. */
public final class ProcessNumbers {
  private final AtomicLong last = new AtomicLong();

  public long next() {
    return last.incrementAndGet();
  }
}
