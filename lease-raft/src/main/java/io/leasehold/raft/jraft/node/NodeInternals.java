package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.FSMCaller;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.BallotBox;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.LogManager;
import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.RepeatedTimer;
import com.alipay.sofa.jraft.util.Utils;
import io.leasehold.raft.jraft.internals.JraftInternals;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads and corrects private state of JRaft's node. Reading does not take the node's lock, which
 * JRaft holds while it writes a vote to disk. Any thread.
 */
public final class NodeInternals {
  private final NodeImpl node;
  private final BallotBox ballotBox;
  private final LogManager log;
  private final FSMCaller applier;
  private final RepeatedTimer electionTimer;
  private final RepeatedTimer voteTimer;

  /**
   * @param node has been initialised
   */
  NodeInternals(NodeImpl node) {
    this.node = node;
    this.ballotBox = (BallotBox) JraftInternals.NODE_BALLOT_BOX.get(node);
    this.log = (LogManager) JraftInternals.NODE_LOG.get(node);
    this.applier = (FSMCaller) JraftInternals.NODE_APPLIER.get(node);
    this.electionTimer = (RepeatedTimer) JraftInternals.NODE_ELECTION_TIMER.get(node);
    this.voteTimer = (RepeatedTimer) JraftInternals.NODE_VOTE_TIMER.get(node);
  }

  /**
   * Lets a node stop whose start failed. If the log did not open, JRaft would wait for ever for the
   * end of a thread that it never started.
   */
  static void forgetUnopenedLog(NodeImpl node) {
    if (JraftInternals.NODE_LOG.get(node) instanceof LogManagerImpl manager
        && JraftInternals.LOG_APPLIER.get(manager) == null) {
      JraftInternals.NODE_LOG.set(node, (LogManager) null);
    }
  }

  /**
   * Hides the log's last configuration from the node unless it is accepted. A node without a
   * configuration follows a leader, but never campaigns. Call just before the node opens its log.
   */
  static void filterConfigurations(NodeImpl node, Predicate<ConfigurationEntry> isAccepted) {
    ConfigurationManager filtered =
        new ConfigurationManager() {
          @Override
          public ConfigurationEntry getLastConfiguration() {
            ConfigurationEntry last = super.getLastConfiguration();
            return isAccepted.test(last) ? last : new ConfigurationEntry();
          }
        };
    JraftInternals.NODE_CONFIGURATIONS.set(node, filtered);
  }

  /** Gives the node another log manager. Call just before the node opens its log. */
  static void replaceLogManager(NodeImpl node, LogManager manager) {
    JraftInternals.NODE_LOG.set(node, manager);
  }

  /** Returns the last configuration in the log. JRaft replaces it, and never changes it. */
  ConfigurationEntry configuration() {
    return (ConfigurationEntry) JraftInternals.NODE_CONFIGURATION.getVolatile(node);
  }

  /** Returns the index of the last entry, whether it is on disk or not. */
  public long lastIndex() {
    return log.getLastLogIndex();
  }

  public long committedIndex() {
    return Math.max(ballotBox.getLastCommittedIndex(), appliedIndex());
  }

  /**
   * Returns the applied index. Unlike that of the state, it counts changes of the configuration.
   */
  public long appliedIndex() {
    return applier.getLastAppliedIndex();
  }

  /**
   * Starts the election timer unless it runs. JRaft starts none on a member that starts as a
   * learner, even after its promotion. A learner needs it to forget a silent leader, and never
   * campaigns. The timer does nothing in a leader or a candidate.
   */
  void startElectionTimer() {
    electionTimer.start();
  }

  /**
   * Corrects the commit index of a member that starts while another member is the only voter. JRaft
   * takes the whole log for committed without applying it, and then ignores the leader's commit
   * index until the log grows. Call before the node receives messages.
   */
  void correctCommitIndex() {
    ConfigurationEntry entry = configuration();
    if (!entry.isStable() || !entry.getConf().getPeers().equals(List.of(node.getServerId()))) {
      JraftInternals.BALLOT_BOX_COMMIT_INDEX.setVolatile(ballotBox, appliedIndex());
    }
  }

  /**
   * Lets a former leader campaign again. If it steps down while the only voter gains a second,
   * JRaft dates its last contact with a leader to the end of time. Waits for the node's lock.
   */
  void correctLeaderContact() {
    if (!node.isLeader(true)) {
      JraftInternals.NODE_LEADER_CONTACT.compareAndSet(node, Long.MAX_VALUE, Utils.monotonicMs());
    }
  }

  /** Sets how long a candidate waits for votes, from now on. */
  void resetVoteTimer(int millis) {
    voteTimer.reset(millis);
  }

  /** Delays the next campaign by this time and an election timeout, unless a leader calls first. */
  void postponeCampaign(int millis) {
    JraftInternals.NODE_LEADER_CONTACT.setVolatile(node, Utils.monotonicMs() + millis);
  }

  /** Ends this member's leadership of a term. Waits for the node's lock. */
  void stepDown(long term) {
    JraftInternals.stepDown(
        node, term, new Status(RaftError.ERAFTTIMEDOUT, "no entries are being committed"));
  }
}
