package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.jraft.health.MissingEntryMonitor;
import io.leasehold.raft.jraft.lead.ElectionTimeoutTuner;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.log.TermTracker;
import io.leasehold.raft.jraft.node.RaftNode;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.jraft.voters.Voters;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import io.leasehold.raft.member.Roster;

/** Builds JRaft's node, and the parts that track its term, its voters and its leader. */
final class NodeParts {
  final Replicators replicators = Replicators.beforeStart();
  final PeerId self;
  final TermTracker terms;
  final StorageFault fault;
  final RaftNode node;
  final Voters voters;
  final LeaderStickiness stickiness;
  final LeaderLease lease;
  final LeadershipTracker leadership;
  final ElectionTimeoutTuner electionTuner;
  final MissingEntryMonitor missingEntries;

  NodeParts(ReplicaContext context, StateParts applied, LeaderStickiness stickiness) {
    Roster roster = applied.roster;
    RaftMemberConfig config = context.config();
    NanoClock clock = context.clock();
    self = RaftSettings.peer(roster.own().raftAddress());
    terms = new TermTracker(clock);
    fault = new StorageFault(context.directory().raftMeta());
    node =
        new RaftNode(
            config,
            context.directory(),
            context.votingRight(),
            () -> applied.local.applied().position(),
            terms,
            fault,
            context.workers(),
            clock,
            context.observer()::logWritten);
    voters = new Voters(roster, node::get, node::configuration);
    this.stickiness = stickiness;
    lease =
        new LeaderLease(
            clock,
            terms::term,
            config.engine().usesLeaderLease(),
            new VoteWindow(context.electionNanos()));
    leadership =
        new LeadershipTracker(
            config.name(),
            lease,
            stickiness,
            terms::term,
            node::isLeader,
            voters::electorates,
            replicators,
            context.workers(),
            context.timer(),
            context.electionMillis());
    electionTuner =
        new ElectionTimeoutTuner(
            clock,
            stickiness,
            terms::term,
            config.name(),
            context.electionMillis(),
            context.timer(),
            leadership::leadership,
            voters::names);
    missingEntries =
        new MissingEntryMonitor(
            node, () -> leadership.leadership().leader() != null, clock, context.electionNanos());
  }
}
