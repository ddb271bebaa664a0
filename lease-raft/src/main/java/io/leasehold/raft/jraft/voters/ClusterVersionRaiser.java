package io.leasehold.raft.jraft.voters;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.member.Membership;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.jraft.apply.LocalState.Applied;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the cluster version to this release's version once every member supports it. Until then
 * any member can be downgraded to the previous release.
 *
 * <p>Before a leader serves, its state gets the required version and an incarnation ID. That waits
 * for no member, since none is admitted without that version.
 *
 * <p>Runs only on the leader. A disconnected member counts as not supporting the version. A timer
 * checks; the executor proposes.
 */
public final class ClusterVersionRaiser {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterVersionRaiser.class);

  private static final long CHECK_MILLIS = 1_000;

  private final Replicators replicators;
  private final Roster roster;
  private final Supplier<Applied> applied;
  private final RandomSource random;
  private final LeadershipTracker leadership;
  private final CommandLog log;
  private final PeriodicCheck check;

  public ClusterVersionRaiser(
      Roster roster,
      Supplier<Applied> applied,
      RandomSource random,
      Replicators replicators,
      LeadershipTracker leadership,
      CommandLog log,
      Executor workers) {
    this.replicators = replicators;
    this.roster = roster;
    this.applied = applied;
    this.random = random;
    this.leadership = leadership;
    this.log = log;
    this.check = new PeriodicCheck(workers, this::isDue, this::check);
  }

  public void start(Pulse pulse) {
    check.start(pulse, CHECK_MILLIS);
  }

  public void stop() {
    check.stop();
  }

  /** Returns the next command that a leader applies before it serves; null if there is none. */
  public @Nullable Command firstCommand() {
    Applied state = applied.get();
    if (state.clusterVersion() == ClusterVersion.NONE
        && state.members().isEmpty()
        && roster.present().stream().noneMatch(this::runsFormerRelease)) {
      // A cluster formed by this release has no earlier release to downgrade to.
      return new Command.SetClusterVersion(ClusterVersion.NEWEST);
    }
    if (state.clusterVersion() < ClusterVersion.REQUIRED) {
      return new Command.SetClusterVersion(ClusterVersion.REQUIRED);
    }
    return state.incarnation().isBound()
        ? null
        : new Command.BindIncarnation(random.nextLong() | 1);
  }

  private boolean isDue() {
    return applied.get().clusterVersion() < ClusterVersion.NEWEST && leadership.lessor() != null;
  }

  private void check() {
    Lessor led = leadership.lessor();
    if (led != null && isDue() && roster.present().stream().allMatch(this::understandsNewest)) {
      LOG.info("all members support cluster version {}", ClusterVersion.NEWEST);
      log.propose(new Command.SetClusterVersion(ClusterVersion.NEWEST), led.term(), result -> {});
    }
  }

  private boolean runsFormerRelease(Membership member) {
    return !understandsNewest(member) && replicators.isConnected(MembershipSteps.peer(member));
  }

  private boolean understandsNewest(Membership member) {
    return member.id() == roster.ownId()
        || replicators.version(MembershipSteps.peer(member)) >= ClusterVersion.NEWEST;
  }
}
