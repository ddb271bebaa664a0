package io.leasehold.raft.join;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.proto.v1.RegisterReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a member that has lost its data through the steps that replace its previous identity.
 * Blocks.
 */
record Replacement(JoinContext join, Registration registration, VotingRight votingRight) {
  private static final Logger LOG = LoggerFactory.getLogger(Replacement.class);

  /** Fails unless this member may replace the identity that the leader has on record for it. */
  void begin(RegisterReply conflict) throws RaftStartException, DataDirectoryException {
    // Once Raft runs here, this directory is the one that was replaced.
    boolean isWanted = join.config.autoReplace() && !join.isRaftRunning;
    if (!isWanted || !conflict.getFencesReplaced()) {
      throw new RaftStartException(
          join.describeConflict(conflict)
              + (isWanted ? "; --auto-replace-member works once the leader is upgraded" : ""));
    }
    LOG.warn(
        "member {} has lost its data: {} is empty. It replaces its previous instance, as"
            + " --auto-replace-member allows, and does not vote until it has caught up",
        join.config.name(),
        join.directory.root());
    join.directory.markJoining();
  }

  /**
   * Waits until the previous identity has lost its vote. Raft must not run under this name before.
   */
  void awaitRecord() throws RaftStartException, DataDirectoryException {
    LOG.info("member {} is replacing its previous instance", join.config.name());
    try {
      RegisterReply reply = await("member {} is waiting for a leader to carry out the replacement");
      votingRight.markRecorded(new LogPosition(reply.getRecordTerm(), reply.getRecordIndex()));
    } catch (RaftStartException e) {
      if (!(e instanceof OtherClusterException) && !Thread.currentThread().isInterrupted()) {
        // A later start without --replace-member must not go on with a refused replacement.
        join.directory.markJoined();
      }
      throw e;
    }
  }

  /** Waits until the leader has added this member to the voters. Call once Raft runs. */
  void awaitVote() throws RaftStartException, DataDirectoryException {
    await("member {} is waiting to be added to the voters");
    join.directory.markStarted();
    join.directory.markJoined();
    LOG.info("member {} has been replaced and is a voter again", join.config.name());
  }

  @CanIgnoreReturnValue
  private RegisterReply await(String waiting) throws RaftStartException {
    while (true) {
      RegisterReply reply = registration.ask(true);
      if (reply != null) {
        return reply;
      }
      join.report(waiting, join.config.name());
      join.pause();
    }
  }
}
