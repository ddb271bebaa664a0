package io.leasehold.raft.jraft;

import io.leasehold.core.command.Command;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.jraft.lead.LeadershipTransfer;
import io.leasehold.raft.jraft.lead.LessorLifecycle;
import io.leasehold.raft.jraft.lead.ReadBarrier;
import io.leasehold.raft.jraft.node.NodeInternals;
import io.leasehold.raft.jraft.voters.ClusterVersionRaiser;
import io.leasehold.raft.jraft.voters.RaftMembership;
import io.leasehold.raft.time.WallClock;
import org.jspecify.annotations.Nullable;

/** Builds the parts that propose commands of their own while this member leads. */
final class LeaderParts {
  /** The maximum number of election timeouts between a leader's last action and the next leader. */
  private static final int LEADERLESS_ELECTIONS = 3;

  final LeadershipTransfer transfer;
  final RaftMembership membership;
  final ClusterVersionRaiser versionRaiser;
  final LessorLifecycle lessors;
  final ReadBarrier readBarrier;

  LeaderParts(ReplicaContext context, StateParts applied, NodeParts raft, WritePath writes) {
    transfer =
        new LeadershipTransfer(
            raft.node::get,
            raft.replicators,
            context.workers(),
            context.timer(),
            raft.node.voteTimeout()::millis,
            () -> raft.node.index(NodeInternals::lastIndex),
            () -> writes.propose(new Command.NoOp(), raft.terms.term(), result -> {}),
            writes.proposals::holdUntil);
    membership =
        new RaftMembership(
            applied.roster,
            applied.local::applied,
            raft.node,
            raft.voters,
            raft.replicators,
            raft.leadership,
            writes.commitNotices,
            writes,
            transfer,
            context.workers());
    versionRaiser =
        new ClusterVersionRaiser(
            applied.roster,
            applied.local::applied,
            context.environment().random(),
            raft.replicators,
            raft.leadership,
            writes,
            context.workers());
    lessors =
        new LessorLifecycle(
            lessorConfig(context),
            lessorState(applied, versionRaiser, context.environment().wallClock()),
            writes,
            raft.leadership,
            context.environment().leaseClock(),
            context.timer(),
            context.observer(),
            context.fatal());
    readBarrier =
        new ReadBarrier(
            raft.leadership,
            applied.observableIndex,
            applied.waiters,
            raft.voters::peerOf,
            raft.self,
            context.electionMillis(),
            context.timer(),
            lessors::proposeNoOp);
  }

  private static LessorConfig lessorConfig(ReplicaContext context) {
    RaftMemberConfig config = context.config();
    return LessorConfig.of(context.electionNanos(), checkpointEveryNanos(config))
        .withExpiry(config.engine().revokeRatePerSecond(), config.engine().expiryMargins());
  }

  /**
   * Returns the lessor's checkpoint period. A leader change extends a lease by the age of its
   * checkpoint at the next promotion, including the time without a leader. To keep that within the
   * configured interval, checkpoints are taken that much earlier, as far as the interval allows.
   */
  private static long checkpointEveryNanos(RaftMemberConfig config) {
    long intervalMillis = config.engine().checkpointIntervalMillis();
    long leaderlessMillis = LEADERLESS_ELECTIONS * (long) config.engine().electionTimeoutMillis();
    return Math.max(intervalMillis / 2, intervalMillis - leaderlessMillis) * 1_000_000L;
  }

  private static LessorLifecycle.State lessorState(
      StateParts applied, ClusterVersionRaiser versionRaiser, WallClock wallClock) {
    LeaseStateMachine machine = applied.local.machine();
    return new LessorLifecycle.State(
        machine.leases(),
        applied.leaseChanges,
        () -> firstCommand(machine, versionRaiser, wallClock));
  }

  /**
   * Returns the command to apply before serving clients, or null if there is none. Apply thread.
   */
  private static @Nullable Command firstCommand(
      LeaseStateMachine machine, ClusterVersionRaiser versionRaiser, WallClock wallClock) {
    RestoreMarker restoration = machine.restoration();
    if (restoration != null) {
      return new Command.CompleteRestore(
          restoration.revisionAfter(machine.revision(), wallClock.millis()));
    }
    return versionRaiser.firstCommand();
  }
}
