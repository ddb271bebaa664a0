package io.leasehold.jepsen.nemesis;

import io.leasehold.jepsen.cluster.Capability;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.cluster.LinkQuality;
import java.util.Random;

/** Drops, throttles or delays packets between members. */
final class BadLink extends TargetedFault {
  enum Manner {
    LOSSY,
    SLOW,
    LATE
  }

  private final LinkQuality link;
  private long packetsBefore;
  private long packets;

  BadLink(Manner manner, Victims victims, Random random) {
    // A backend that can degrade links can also cut them, and these faults share the requirements
    // of cuts.
    super(
        victims,
        random,
        Capability.CUTS,
        manner == Manner.LATE ? Capability.DELAYS : Capability.LINKS);
    this.link =
        switch (manner) {
          case LOSSY -> LinkQuality.losing(random.nextInt(10, 31));
          case SLOW -> LinkQuality.slow(random.nextInt(250, 2001));
          case LATE -> LinkQuality.delayed(random.nextInt(50, 101), random.nextInt(0, 51));
        };
  }

  @Override
  void injectIntoTargets(FaultCluster cluster) {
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
      hasHappened = packets > 0;
    } finally {
      cluster.heal();
    }
  }

  @Override
  public String describe() {
    return "links of " + names() + ": " + link + "; " + packets + " packets";
  }
}
