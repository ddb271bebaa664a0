package io.leasehold.raft.jraft;

import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Remedies;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.apply.LocalState;
import io.leasehold.raft.jraft.node.RaftSettings;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the start of a member whose files prove a loss that no leader can repair. A log that only
 * ends early is no reason, because a leader sends the rest, unless this member is the only voter.
 */
record LostDataCheck(ReplicaContext context, PeerId self, LocalState.Applied state) {
  private static final Logger LOG = LoggerFactory.getLogger(LostDataCheck.class);

  /**
   * @param initialMembers the voters until the log names others
   */
  void run(Collection<PeerAddress> initialMembers) throws RaftStartException {
    LogInspection log;
    try {
      log = LogInspection.of(context.directory());
    } catch (IOException e) {
      throw new RaftStartException(refusal(Exceptions.message(e)), e);
    }
    LogPosition required =
        context.votingRight().requiredEntry(state.position().max(log.snapshot()));
    if (!log.last().isBefore(required)) {
      return;
    }
    String finding = VotingRight.describeMissingEntry(log.last(), required);
    if (isOnlyVoter(log.voters(), initialMembers)) {
      // An only voter commits nothing before its own sync, so no crash explains this.
      throw new RaftStartException(refusal(finding + ", and the log names no other voter"));
    }
    LOG.warn("this member needs a leader to complete its log: {}", finding);
  }

  private boolean isOnlyVoter(ConfigurationEntry voters, Collection<PeerAddress> initialMembers) {
    if (voters.isEmpty()) {
      return List.copyOf(initialMembers).equals(List.of(RaftSettings.address(self)));
    }
    return RaftSettings.isOnlyVoter(self, voters)
        && context.votingRight().acceptsConfiguration(voters.getId().getIndex(), state.members());
  }

  private String refusal(String finding) {
    return context.directory().root() + ": cannot start Raft: " + finding + Remedies.LOST_DATA;
  }
}
