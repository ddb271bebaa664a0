package io.leasehold.raft.jraft;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.member.Membership;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.member.Roster;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster version to this release's version once every member supports it. Until then
 * any member can be downgraded to the previous release.
 *
 * <p>Runs only on the leader. A disconnected member counts as not supporting the version. A timer
 * checks; the executor proposes.
 */
final class ClusterVersionRaiser {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterVersionRaiser.class);

  private static final long CHECK_MILLIS = 1_000;

  private final Roster roster;
  private final IntSupplier clusterVersion;
  private final LeadershipTracker leadership;
  private final CommandLog log;
  private final PeriodicCheck check;
  private volatile @Nullable Replicators replicators;

  ClusterVersionRaiser(
      Roster roster,
      IntSupplier clusterVersion,
      LeadershipTracker leadership,
      CommandLog log,
      Executor workers) {
    this.roster = roster;
    this.clusterVersion = clusterVersion;
    this.leadership = leadership;
    this.log = log;
    this.check = new PeriodicCheck(workers, this::isDue, this::check);
  }

  /** Sets the replicators, which report the followers' versions. */
  void setReplicators(Replicators by) {
    replicators = by;
  }

  void start(ScheduledExecutorService timer) {
    check.start(timer, CHECK_MILLIS);
  }

  void stop() {
    check.stop();
  }

  private boolean isDue() {
    return clusterVersion.getAsInt() < ClusterVersion.NEWEST && leadership.lessor() != null;
  }

  void check() {
    Lessor led = leadership.lessor();
    Replicators by = replicators;
    if (led != null
        && by != null
        && clusterVersion.getAsInt() < ClusterVersion.NEWEST
        && roster.present().stream().allMatch(member -> understandsNewest(member, by))) {
      LOG.info("all members understand cluster version {}", ClusterVersion.NEWEST);
      log.propose(new Command.SetClusterVersion(ClusterVersion.NEWEST), led.term(), result -> {});
    }
  }

  private boolean understandsNewest(Membership member, Replicators by) {
    return member.id() == roster.own().id()
        || by.version(MembershipSteps.peer(member)) >= ClusterVersion.NEWEST;
  }
}
