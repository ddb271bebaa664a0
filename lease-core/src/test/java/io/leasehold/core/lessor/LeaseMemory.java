package io.leasehold.core.lessor;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.core.state.StateStore;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Measures what live leases without keys cost in heap on a leader: the record, its entry in the
 * table and its entry in the schedule.
 *
 * <p>Run it with a leases count and a fixed heap, for example {@code java -Xmx2g ... LeaseMemory
 * 10000000}.
 */
public final class LeaseMemory {
  private LeaseMemory() {}

  /** Prints one line of figures. */
  public static void main(String[] args) {
    int count = args.length > 0 ? Integer.parseInt(args[0]) : 1_000_000;
    System.out.println(measure(ClusterVersion.EVENTS, count).get(0));
  }

  /** Holds the measured bytes per lease: in total, and in the ID table. */
  record Figures(int leases, double bytesPerLease, double tableBytesPerLease) {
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
  static List<Figures> measure(int clusterVersion, int... counts) {
    long before = usedHeap();
    AtomicReference<Lessor> current = new AtomicReference<>();
    LeaseStateMachine machine =
        new LeaseStateMachine(
            new Discard(),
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

  private static final class Discard implements StateStore {
    @Override
    public void putLease(long leaseId, long ttlMillis, long endMillis, Holder holder) {}

    @Override
    public void putAuth(AuthState before, AuthState now) {}

    @Override
    public AuthState auth() {
      return AuthState.INITIAL;
    }

    @Override
    public void putLeaseTime(long millis) {}

    @Override
    public long leaseTimeMillis() {
      return 0;
    }

    @Override
    public void putClusterVersion(int version) {}

    @Override
    public int clusterVersion() {
      return 0;
    }

    @Override
    public void deleteLease(long leaseId) {}

    @Override
    public void putMember(MemberRecord member) {}

    @Override
    public void deleteMember(String name) {}

    @Override
    public void putMembership(Membership membership) {}

    @Override
    public void putAlarm(AlarmRecord alarm) {}

    @Override
    public void deleteAlarm(AlarmRecord alarm) {}

    @Override
    public void forEachLease(LeaseVisitor visitor) {}

    @Override
    public void forEachMember(Consumer<MemberRecord> visitor) {}

    @Override
    public void forEachMembership(Consumer<Membership> visitor) {}

    @Override
    public void forEachAlarm(Consumer<AlarmRecord> visitor) {}
  }
}
