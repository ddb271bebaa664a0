package io.leasehold.raft.jraft;

import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.jraft.apply.LeaseStateMachineAdapter;
import io.leasehold.raft.jraft.apply.LocalState;
import io.leasehold.raft.jraft.lead.CommitIndexNotifier;
import io.leasehold.raft.jraft.lead.LeadershipTracker;
import io.leasehold.raft.jraft.lead.LessorLifecycle;
import io.leasehold.raft.jraft.voters.RaftMembership;
import io.leasehold.raft.member.Roster;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the lessor, leadership tracking and membership when this member's Raft role changes, and
 * when entries are committed or applied. Apply thread.
 */
final class RoleChangeDispatcher implements LeaseStateMachineAdapter.Roles {
  private static final Logger LOG = LoggerFactory.getLogger(RoleChangeDispatcher.class);

  private final Roster roster;
  private final DataDirectory directory;
  private final LeadershipTracker leadership;
  private final LessorLifecycle lessors;
  private final RaftMembership membership;
  private final CommitIndexNotifier commitNotices;
  private final LogCompactor logCompactor;
  private final LocalState local;

  /** The last leader that this member followed. */
  private @Nullable PeerAddress followed;

  private List<Object> settings = List.of();

  RoleChangeDispatcher(
      DataDirectory directory,
      StateParts applied,
      NodeParts raft,
      WritePath writes,
      LeaderParts leader,
      LogCompactor logCompactor) {
    this.roster = applied.roster;
    this.directory = directory;
    this.leadership = raft.leadership;
    this.lessors = leader.lessors;
    this.membership = leader.membership;
    this.commitNotices = writes.commitNotices;
    this.logCompactor = logCompactor;
    this.local = applied.local;
  }

  @Override
  public void leaderStarted(long term) {
    commitNotices.startOver(term);
    boolean isResumed = lessors.begin(term);
    membership.leads(isResumed);
  }

  @Override
  public void leaderStopped(String why) {
    lessors.end(why);
    membership.leaderStopped();
  }

  @Override
  public void following(long term, PeerAddress leader) {
    followed = leader;
    String name = roster.nameOf(leader);
    LOG.info("following {} in term {}", name, term);
    leadership.follows(term, name);
  }

  @Override
  public void leaderLost(long term) {
    leadership.follows(term, null);
  }

  @Override
  public void snapshotLoaded() {
    stateChanged();
  }

  @Override
  public void entriesCommitted(long index, long term, List<LoggedCommand> commands) {
    if (lessors.isPromoted()) {
      commitNotices.committed(index, term, commands.stream().anyMatch(this::isAwaitedElsewhere));
    }
  }

  /** Returns whether a client of another member waits until that member applies a command. */
  private boolean isAwaitedElsewhere(LoggedCommand command) {
    long asked = command.request().member();
    return asked != RequestId.NONE.member() && asked != roster.ownId();
  }

  @Override
  public void entriesApplied(long index, long term) {
    if (lessors.isPromoted()) {
      commitNotices.applied(index, term);
      notifyOfSettings();
    }
    logCompactor.applied(index);
    stateChanged();
  }

  /** Permissions, members, alarms and the version also concern followers without waiters. */
  private void notifyOfSettings() {
    LocalState.Applied state = local.applied();
    List<Object> current =
        List.of(
            local.auth(),
            state.members(),
            state.memberships(),
            state.alarms(),
            state.clusterVersion());
    if (!current.equals(settings)) {
      commitNotices.notifyAllFollowers();
    }
    settings = current; // the same objects compare at no cost
  }

  private void stateChanged() {
    PeerAddress leader = followed;
    if (membership.applied() && leader != null) {
      leadership.leaderIsNamed(roster.nameOf(leader));
    }
    markDirectory(local.applied());
  }

  /**
   * A failure stops the member: after a restart, it could follow a leader of another incarnation.
   */
  private void markDirectory(LocalState.Applied state) {
    try {
      if (state.clusterVersion() > directory.clusterVersion()) {
        directory.requireClusterVersion(state.clusterVersion());
        LOG.info("cluster version is {}", state.clusterVersion());
      }
      long incarnation = state.incarnation().id();
      if (incarnation != 0 && incarnation != directory.incarnation()) {
        directory.bindIncarnation(incarnation);
        LOG.info("the cluster has incarnation {}", String.format("%016x", incarnation));
      }
    } catch (DataDirectoryException e) {
      throw new StateStoreException(String.valueOf(e.getMessage()), e);
    }
  }
}
