package io.leasehold.jmh;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Measures operations on the table of leases by ID. */
public class LeaseTableBenchmark extends NanosecondBenchmark {
  private static final long TTL_MILLIS = 30_000;

  @Param({"10000", "1000000"})
  int leases;

  private final LeaseTable table = new LeaseTable();
  private int next;

  @Setup
  public void fill() {
    for (int i = 1; i <= leases; i++) {
      table.put(lease(i));
    }
  }

  private static Lease lease(int number) {
    return new Lease(LeadingLessor.id(number), TTL_MILLIS, 0);
  }

  @Benchmark
  public @Nullable Lease find() {
    next = next == leases ? 1 : next + 1;
    return table.get(LeadingLessor.id(next));
  }

  @Benchmark
  public @Nullable Lease miss() {
    next = next == leases ? 1 : next + 1;
    return table.get(LeadingLessor.id(-next));
  }

  /** Removes and reinserts a lease, so that the table stays unchanged. */
  @Benchmark
  public @Nullable Lease removeAndPut() {
    next = next == leases ? 1 : next + 1;
    Lease removed = table.remove(LeadingLessor.id(next));
    table.put(lease(next));
    return removed;
  }
}
