package io.leasehold.raft.jraft;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.raft.jraft.apply.EntryAppender;
import io.leasehold.raft.jraft.health.DiskSpaceGuard;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.propose.LeaseAdmission;
import io.leasehold.raft.propose.ProposalBatcher;

/**
 * Proposes commands to JRaft's log in batches, unless disk space or memory is short. Any thread.
 */
final class WritePath implements CommandLog {
  final EntryAppender appender = new EntryAppender();
  final ProposalBatcher proposals;
  final DiskSpaceGuard spaceGuard;
  final CommitIndexNotifier commitNotices;
  private final LeaseAdmission admission;

  WritePath(ReplicaContext context, StateParts applied, NodeParts raft) {
    proposals = new ProposalBatcher(appender, context.environment().wallClock()::millis);
    admission =
        new LeaseAdmission(
            proposals, applied.local.machine().leases(), MemoryPlan.CURRENT.leaseBytes());
    spaceGuard =
        new DiskSpaceGuard(
            context.directory().space(),
            raft.replicators,
            raft.voters::others,
            () -> raft.leadership.leadership().isLeader(),
            context.workers());
    commitNotices =
        new CommitIndexNotifier(
            raft.self, raft.replicators, applied.observableIndex, proposals, context.clock());
  }

  @Override
  public void propose(Command command, long term, Callback callback) {
    propose(LoggedCommand.of(command), term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, Callback callback) {
    if (spaceGuard.refuses(command.command())) {
      callback.complete(new ProposalResult.Rejected(ProposalResult.Rejection.NO_SPACE));
    } else {
      admission.propose(command, term, callback);
    }
  }
}
