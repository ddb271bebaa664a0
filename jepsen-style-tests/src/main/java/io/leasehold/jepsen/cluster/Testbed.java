package io.leasehold.jepsen.cluster;

import io.leasehold.harness.Cluster;
import io.leasehold.harness.Disk;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.trace.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Adds to a cluster the equipment that faults need, in fault runs and life-cycle runs alike. */
public abstract class Testbed<M extends MemberProcess> extends Cluster<M> {

  /** Counts the bytes of acknowledged large values. */
  public final AtomicLong writtenBytes = new AtomicLong();

  public abstract Network network();

  /** Returns null in a run without large values. */
  public abstract @Nullable Sizes sizes();

  /** Returns a member's name in the trace. */
  public String label(MemberProcess member) {
    return member.name();
  }

  /** Measures a member. Any thread. */
  public Footprint footprint(MemberProcess member) {
    return Footprint.of(member.dataDirectory(), member.pid());
  }

  /**
   * Returns how long the narrowest link needs to carry the largest data directory; zero without a
   * narrow link.
   */
  public Duration transferTime() {
    int kilobitsPerSecond =
        network() instanceof RelayNetwork relays ? relays.narrowestKilobitsPerSecond() : 0;
    if (kilobitsPerSecond == 0) {
      return Duration.ZERO;
    }
    long mebibytes =
        members().stream().mapToLong(member -> footprint(member).data()).max().orElse(0);
    return Duration.ofMillis((mebibytes << 20) * Byte.SIZE / kilobitsPerSecond);
  }

  /** Returns the class directories that precede the product's, as for a planted bug. */
  public abstract List<Path> classesFirst();

  public abstract Shim shim(MemberProcess member);

  public abstract Disk disk(MemberProcess member);

  /** Returns the names and machines with which the cluster was bootstrapped. */
  public abstract Map<String, Machine> initialMembers();

  /** Returns the members that belong to the cluster only while a fault has added them. */
  public List<MemberProcess> spares() {
    return List.of();
  }

  public Duration electionTimeout() {
    return Duration.ofSeconds(1);
  }
}
