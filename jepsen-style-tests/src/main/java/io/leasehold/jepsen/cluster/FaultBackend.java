package io.leasehold.jepsen.cluster;

import static io.leasehold.jepsen.cluster.Capability.CUTS;
import static io.leasehold.jepsen.cluster.Capability.DELAYS;
import static io.leasehold.jepsen.cluster.Capability.ISOLATION;
import static io.leasehold.jepsen.cluster.Capability.LINKS;
import static io.leasehold.jepsen.cluster.Capability.PROCESSES;
import static io.leasehold.jepsen.cluster.Capability.RELAYS;
import static io.leasehold.jepsen.cluster.Capability.REPLACEMENT;

import io.leasehold.harness.Compose;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.Machine;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the ways in which a fault run can host its members, and the faults that each rules out. */
public enum FaultBackend {
  /** Separate processes on loopback: every machine, no root. */
  PROCESS,

  /** Processes behind TCP relays, which can misdirect connections. No root. */
  RELAY,

  /** One network namespace per member on a bridge. Needs Linux and root. */
  NETNS,

  /** The compose file's containers, on whatever engine is available. */
  CONTAINERS;

  /** Returns the capabilities that this backend lacks on every machine. */
  public Set<Capability> ruledOut() {
    return switch (this) {
      case PROCESS -> Set.of(CUTS, ISOLATION, LINKS, DELAYS, RELAYS);
      case RELAY -> Set.of(LINKS);
      case NETNS -> Set.of(RELAYS);
      case CONTAINERS -> EnumSet.complementOf(EnumSet.of(PROCESSES, ISOLATION, REPLACEMENT));
    };
  }

  /** Creates the network of members that are processes. */
  Network network(ClusterPlan plan) {
    if (this == NETNS) {
      return NetnsNetwork.create(plan);
    } else if (this == RELAY) {
      RelayNetwork relays = new RelayNetwork("n", plan.size() + plan.spares());
      relays.machines().forEach(machine -> relays.plug(machine, false));
      return relays;
    }
    List<Machine> machines = Machine.onFreePorts("127.0.0.1", plan.size() + plan.spares());
    return () -> machines;
  }

  /**
   * Returns a one-line reason why this backend cannot run the plan on any machine; null if it can.
   */
  @Nullable String reasonUnlike(ClusterPlan plan) {
    if (plan.sizes() != null && (this == CONTAINERS || plan.target() != ServerProgram.LEASEHOLD)) {
      return "heaps and disks are set and measured only for processes of Leasehold";
    } else if (this != CONTAINERS) {
      return this == RELAY && (plan.hasTls() || plan.target() != ServerProgram.LEASEHOLD)
          ? "relays know a caller only by Leasehold's headers in plain text"
          : null;
    } else if (plan.target() != ServerProgram.LEASEHOLD) {
      return "there is no image of " + plan.target();
    } else if (plan.hasTls()) {
      return "the members of the compose file speak plain text; leave --tls out";
    } else if (!plan.classesFirst().isEmpty()) {
      return "members in containers run as their image has them";
    } else if (plan.diskMebibytes() > 0 || !plan.hooks().equals(FaultHooks.NONE)) {
      return "nothing is put between members in containers and their clocks, disks and links";
    }
    return plan.size() == 3 || plan.size() == 5
        ? null
        : "there are compose files for 3 and for 5 members, and none for " + plan.size();
  }

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public @Nullable String reasonMissing(ClusterPlan plan) {
    String reason = reasonUnlike(plan);
    if (reason == null && this == NETNS) {
      reason = NetnsNetwork.reasonMissing();
    }
    if (this == CONTAINERS) {
      // The image contains neither local builds nor locally installed programs.
      return reason == null ? Compose.reasonMissing() : reason;
    }
    if (reason == null) {
      reason = plan.target().reasonMissing();
    }
    if (reason == null && plan.diskMebibytes() > 0) {
      reason = LoopDisk.reasonMissing();
    }
    if (reason == null) {
      reason = plan.hooks().reasonMissing();
    }
    if (reason == null && plan.hooks().wires() && this != NETNS) {
      reason = "packets can only be delayed between network namespaces";
    }
    boolean isPreloaded = plan.hooks().shim() || !plan.hooks().clockRates().isEmpty();
    if (reason == null && isPreloaded && plan.target() != ServerProgram.LEASEHOLD) {
      reason = plan.target() + " asks the kernel itself: its clock and syncs cannot be hindered";
    }
    return reason;
  }

  /** Creates a cluster without starting its members. */
  public FaultCluster open(ClusterPlan plan) {
    String reason = reasonMissing(plan);
    if (reason != null) {
      throw new HarnessException(reason);
    }
    try {
      return new FaultCluster(this, plan);
    } catch (IOException e) {
      throw new HarnessException("cannot make " + plan.home() + ": " + e.getMessage(), e);
    }
  }
}
