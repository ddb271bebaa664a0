package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClusterVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseMemoryTest {
  /** 8 of these bytes are for the holder and the last renewer. */
  @Test
  void liveLeaseCostsAtMost72Bytes() {
    // Class loading and growth of the heap are not what is measured.
    LeaseMemory.measure(ClusterVersion.EVENTS, 50_000);
    // How well the table of IDs fits depends on when it grew last.
    int[] counts = {200_000, 220_000, 240_000, 260_000, 280_000, 300_000};
    List<LeaseMemory.Figures> withHolders = LeaseMemory.measure(ClusterVersion.EVENTS, counts);
    withHolders.forEach(System.out::println);
    assertThat(withHolders).allMatch(figures -> figures.bytesPerLease() <= 72);
    assertThat(LeaseMemory.measure(ClusterVersion.NONE, counts))
        .allMatch(figures -> figures.bytesPerLease() <= 64);
  }
}
