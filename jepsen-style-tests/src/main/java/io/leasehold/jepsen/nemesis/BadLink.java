package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.cluster.LinkQuality;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/** Drops, throttles or delays packets between members. */
final class BadLink implements Fault {
  /** How it is bad. */
  enum Manner {
    LOSSY(Capability.LINKS) {
      @Override
      LinkQuality choose(Random random) {
        return LinkQuality.losing(random.nextInt(10, 31));
      }
    },
    SLOW(Capability.LINKS) {
      @Override
      LinkQuality choose(Random random) {
        return LinkQuality.slow(random.nextInt(250, 2001));
      }
    },
    LATE(Capability.DELAYS) {
      @Override
      LinkQuality choose(Random random) {
        return LinkQuality.delayed(random.nextInt(50, 101), random.nextInt(0, 51));
      }
    };

    private final Capability capability;

    Manner(Capability capability) {
      this.capability = capability;
    }

    abstract LinkQuality choose(Random random);
  }

  private final Manner manner;
  private final Victims victims;
  private final Random random;
  private final LinkQuality link;
  private final Set<String> hit = new TreeSet<>();
  private long packetsBefore;
  private long packets;

  BadLink(Manner manner, Victims victims, Random random) {
    this.manner = manner;
    this.victims = victims;
    this.random = random;
    this.link = manner.choose(random);
  }

  @Override
  public Set<Capability> requires() {
    // A backend that can degrade links can also cut them, and these faults share the requirements
    // of cuts.
    return Set.of(Capability.CUTS, manner.capability);
  }

  @Override
  public void inject(FaultCluster cluster) {
    hit.addAll(victims.choose(cluster, random));
    if (!hit.isEmpty()) {
      packetsBefore = cluster.packetsDegraded();
      cluster.degrade(hit, link);
    }
  }

  @Override
  public void heal(FaultCluster cluster) {
    try {
      // The fault counts only if it affected a packet.
      packets = hit.isEmpty() ? 0 : cluster.packetsDegraded() - packetsBefore;
    } finally {
      cluster.heal();
    }
  }

  @Override
  public boolean hasHappened() {
    return packets > 0;
  }

  @Override
  public Set<String> members() {
    return Set.copyOf(hit);
  }

  @Override
  public String describe() {
    return "links of "
        + (hit.isEmpty() ? "nobody" : String.join(", ", hit))
        + ": "
        + link
        + "; "
        + packets
        + " packets";
  }
}
