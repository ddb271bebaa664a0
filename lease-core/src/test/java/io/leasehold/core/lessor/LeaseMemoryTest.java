package io.leasehold.core.lessor;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.state.DiscardingStore;
import io.leasehold.core.state.LeaseStateMachine;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests the heap that a leader needs for a lease without keys: record, ID table and schedule. */
class LeaseMemoryTest {
  /** 8 of these bytes are for the holder and the last renewer. */
  @Test
  void liveLeaseCostsAtMost72Bytes() {
    // Class loading and growth of the heap are not what is measured.
    measure(ClusterVersion.EVENTS, 50_000);
    // How well the table of IDs fits depends on when it grew last.
    int[] counts = {200_000, 220_000, 240_000, 260_000, 280_000, 300_000};
    List<Figures> withHolders = measure(ClusterVersion.EVENTS, counts);
    withHolders.forEach(System.out::println);
    assertThat(withHolders).allMatch(figures -> figures.bytesPerLease() <= 72);
    assertThat(measure(ClusterVersion.NONE, counts))
        .allMatch(figures -> figures.bytesPerLease() <= 64);
  }

  /** Holds the measured bytes per lease: in total, and in the ID table. */
  private record Figures(int leases, double bytesPerLease, double tableBytesPerLease) {
    double withoutTable() {
      return bytesPerLease - tableBytesPerLease;
    }

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%d leases: %.1f bytes of heap each, %.1f of them in the ID table, %.1f without it",
          leases,
          bytesPerLease,
          tableBytesPerLease,
          withoutTable());
    }
  }

  /**
   * Grants leases, and measures whenever their number reaches the next of the ascending counts.
   *
   * @param clusterVersion {@link ClusterVersion#NONE} for leases that do not know their holders
   */
  private static List<Figures> measure(int clusterVersion, int... counts) {
    long before = usedHeap();
    AtomicReference<Lessor> current = new AtomicReference<>();
    LeaseStateMachine machine =
        new LeaseStateMachine(
            new DiscardingStore(),
            new MemoryKeyStore(),
            new LessorListener(current::get),
            KeyListener.NONE);
    FakeClock clock = new FakeClock(0);
    Lessor lessor =
        new Lessor(
            1,
            LessorConfig.of(1_000_000_000L, 60_000_000_000L),
            machine.leases(),
            clock,
            (command, term, callback) -> {},
            LessorObserver.NONE,
            () -> {});
    current.set(lessor);
    if (clusterVersion != ClusterVersion.NONE) {
      machine.apply(1, new Command.SetClusterVersion(clusterVersion));
    }
    List<Figures> figures = new ArrayList<>();
    int granted = 0;
    for (int count : counts) {
      while (granted < count) {
        granted++;
        machine.apply(1, new Command.Grant(granted * 0x9e3779b97f4a7c15L, 30_000));
        if (granted % 1000 == 0) {
          lessor.tick(clock.nanoTime());
        }
      }
      lessor.tick(clock.nanoTime());
      double bytes = (double) (usedHeap() - before) / count;
      double table = (double) machine.leases().capacity() * 4 / count;
      if (lessor.watched() != count) {
        throw new IllegalStateException("the schedule holds " + lessor.watched());
      }
      figures.add(new Figures(count, bytes, table));
    }
    return figures;
  }

  private static long usedHeap() {
    for (int i = 0; i < 3; i++) {
      System.gc();
    }
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
