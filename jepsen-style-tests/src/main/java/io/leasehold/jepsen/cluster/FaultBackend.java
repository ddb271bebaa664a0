package io.leasehold.jepsen.cluster;

import io.leasehold.harness.HarnessException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists the ways in which a fault run can host its members, and the faults that each rules out. */
public enum FaultBackend {
  /** Separate processes on loopback: every machine, no root. */
  PROCESS {
    @Override
    public Set<Capability> ruledOut() {
      return EnumSet.of(Capability.CUTS, Capability.ISOLATION);
    }

    @Override
    @Nullable String reasonMissing() {
      return null;
    }

    @Override
    FaultCluster make(ClusterPlan plan) {
      return ProcessCluster.open(plan, () -> new LoopbackNetwork(plan.size() + plan.spares()));
    }
  },

  /**
   * One network namespace per member on a bridge. Needs Linux and root; supports every partition.
   */
  NETNS {
    @Override
    public Set<Capability> ruledOut() {
      return Set.of();
    }

    @Override
    @Nullable String reasonMissing() {
      return NetnsNetwork.reasonMissing();
    }

    @Override
    FaultCluster make(ClusterPlan plan) {
      return ProcessCluster.open(plan, () -> NetnsNetwork.create(plan));
    }
  },

  /** The compose file's containers, on whatever engine is available. */
  CONTAINERS {
    @Override
    public Set<Capability> ruledOut() {
      return EnumSet.complementOf(
          EnumSet.of(Capability.PROCESSES, Capability.ISOLATION, Capability.REPLACEMENT));
    }

    @Override
    @Nullable String reasonMissing() {
      return ComposeEngine.reasonMissing();
    }

    @Override
    @Nullable String reasonUnlike(ClusterPlan plan) {
      if (plan.target() != ServerProgram.LEASEHOLD) {
        return "there is no image of " + plan.target();
      } else if (plan.hasTls()) {
        return "the members of the compose file speak plain text; leave --tls out";
      } else if (!plan.classesFirst().isEmpty()) {
        return "members in containers run as their image has them";
      } else if (plan.diskMebibytes() > 0 || !plan.hooks().equals(FaultHooks.NONE)) {
        return "nothing is put between members in containers and their clocks, disks and links";
      }
      return ComposeFiles.reasonMissing(plan);
    }

    @Override
    FaultCluster make(ClusterPlan plan) {
      return ComposeEngine.open(plan);
    }
  };

  abstract @Nullable String reasonMissing();

  abstract FaultCluster make(ClusterPlan plan);

  /** Returns the capabilities that this backend lacks on every machine. */
  public abstract Set<Capability> ruledOut();

  /**
   * Returns a one-line reason why this backend cannot run the plan on any machine; null if it can.
   */
  @Nullable String reasonUnlike(ClusterPlan plan) {
    return null;
  }

  /** Returns a one-line reason why this is unavailable on this machine; null if it is available. */
  public @Nullable String reasonMissing(ClusterPlan plan) {
    String reason = reasonUnlike(plan);
    if (reason == null) {
      reason = reasonMissing();
    }
    if (this == CONTAINERS) {
      // The image contains neither local builds nor locally installed programs.
      return reason;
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
    return make(plan);
  }
}
