package io.leasehold.jmh;

import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.state.DiscardingStore;
import java.time.Duration;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Measures a leader's in-memory lease renewal. */
@SuppressWarnings("NullAway.Init") // JMH has the state made first
public class LessorBenchmark extends NanosecondBenchmark {
  private static final Duration TTL = Duration.ofHours(1);

  /** Each renewal is a little later than the one before, as by a clock. */
  private static final long STEP_NANOS = 100;

  /** Lease counts that do and do not fit in the CPU caches. */
  @Param({"10000", "1000000"})
  int leases;

  private Lessor lessor;
  private long nowNanos;
  private int next;

  @Setup
  public void grant() {
    LeadingLessor leading = new LeadingLessor(new DiscardingStore(), new MemoryKeyStore());
    leading.grant(leases, TTL);
    lessor = leading.lessor();
    nowNanos = leading.nowNanos();
  }

  /** Renews leases in turn; they are scattered in memory. */
  @Benchmark
  public long renewHit() {
    next = next == leases ? 1 : next + 1;
    nowNanos += STEP_NANOS;
    return lessor.renew(LeadingLessor.id(next), nowNanos);
  }

  /** IDs that no lease has. */
  @Benchmark
  public long renewMiss() {
    next = next == leases ? 1 : next + 1;
    return lessor.renew(LeadingLessor.id(-next), nowNanos);
  }

  @Benchmark
  public long remaining() {
    next = next == leases ? 1 : next + 1;
    return lessor.remainingMillis(LeadingLessor.id(next), nowNanos);
  }
}
