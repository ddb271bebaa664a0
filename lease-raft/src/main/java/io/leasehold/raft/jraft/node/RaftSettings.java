package io.leasehold.raft.jraft.node;

import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.jraft.log.RaftLogStorageOptions;
import io.leasehold.raft.jraft.rpc.MemberNodeOptions;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.Set;

/** Configures JRaft's node options, and gives the reason for each that is not the default. */
public final class RaftSettings {
  /** One group holds all leases; the name is on the wire, so more groups can be added. */
  public static final String GROUP = "leasehold";

  /** The byte limit for entries in one request to a follower, unless a single entry exceeds it. */
  private static final int ENTRIES_PER_REQUEST_BYTES_MAX = 128 << 10;

  /**
   * The maximum number of in-flight requests to a follower. {@code ReplicationWindow} lowers it for
   * large entries.
   */
  private static final int REQUESTS_IN_FLIGHT_MAX = 16;

  /** Heartbeats must come twice within the short vote window, whatever the setting says. */
  private static final int HEARTBEATS_PER_ELECTION_MIN = 10;

  private static final int CONNECT_TIMEOUT_MILLIS = 200;
  private static final int CALL_TIMEOUT_MILLIS = 2000;

  /**
   * How long a leader waits for a silent majority before stepping down, in election timeouts. JRaft
   * checks every half timeout, so the leader steps down between this value and 2; etcd's between 1
   * and 2. This affects only how long clients wait: {@code LeadershipTracker} decides what a leader
   * may do without contacting a majority.
   */
  private static final double STEP_DOWN_SHARE = 1.5;

  /** Upper bound of the random delay before an election, as a fraction of the election timeout. */
  public static final double ELECTION_DELAY_SHARE = 0.3;

  private RaftSettings() {}

  public static PeerId peer(PeerAddress address) {
    return new PeerId(address.host(), address.port());
  }

  public static PeerAddress address(PeerId peer) {
    return new PeerAddress(peer.getIp(), peer.getPort());
  }

  /** Returns whether a member would elect itself without asking another. */
  public static boolean isOnlyVoter(PeerId member, ConfigurationEntry configuration) {
    return configuration.getConf().size() == 1 && configuration.listPeers().equals(Set.of(member));
  }

  static void fill(
      MemberNodeOptions options,
      RaftMemberConfig config,
      DataDirectory directory,
      Configuration initial,
      StateMachine stateMachine,
      MemberStorageFactory storages) {
    RaftLogStorageOptions.ensureSet();
    ClosurePools.ensureSet();
    options.setFsm(stateMachine);
    options.setServiceFactory(storages);
    options.setInitialConf(initial);
    options.setLogUri(directory.raftLog().toString());
    options.setRaftMetaUri(directory.raftMeta().toString());
    // A dedicated timer ticks every millisecond even when idle; a shared one sleeps until a task is
    // due.
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);
    options.setSnapshotUri(directory.raftSnapshot().toString());
    options.setElectionTimeoutMs(config.engine().electionTimeoutMillis());
    options.setStepDownMillis((int) (config.engine().electionTimeoutMillis() * STEP_DOWN_SHARE));
    // SnapshotTrigger decides when a snapshot is taken.
    options.setSnapshotIntervalSecs(0);
    // Changes of membership go through our own service.
    options.setDisableCli(true);
    // By default a member may lack 1,000 entries when it gets its vote, which can be the whole log.
    options.setCatchupMargin(REQUESTS_IN_FLIGHT_MAX);
    options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MILLIS);
    options.setRpcDefaultTimeout(CALL_TIMEOUT_MILLIS);
    // A transfer ends when its link breaks, or when the log is cut beyond its snapshot.
    options.setRpcInstallSnapshotTimeout(Integer.MAX_VALUE);
  }

  /** Returns the random delay's upper bound in milliseconds; JRaft requires a positive value. */
  public static int delay(int electionTimeoutMillis, double share) {
    return Math.max(1, (int) (electionTimeoutMillis * share));
  }

  static RaftOptions raftOptions(RaftMemberConfig config) {
    RaftOptions options = new RaftOptions();
    // JRaft's default delay of 1 s would dominate the time without a leader, whatever the election
    // timeout.
    options.setMaxElectionDelayMs(
        delay(config.engine().electionTimeoutMillis(), ELECTION_DELAY_SHARE));
    options.setElectionHeartbeatFactor(
        Math.max(
            HEARTBEATS_PER_ELECTION_MIN,
            config.engine().electionTimeoutMillis() / config.engine().heartbeatMillis()));
    options.setSync(true);
    options.setSyncMeta(true);
    options.setEnableLogEntryChecksum(true);
    options.setStepDownWhenVoteTimedout(true);
    options.setMaxReplicatorInflightMsgs(REQUESTS_IN_FLIGHT_MAX);
    options.setMaxBodySize(ENTRIES_PER_REQUEST_BYTES_MAX);
    options.setMaxLogsInMemoryBytes(MemoryPlan.CURRENT.logBytes());
    options.setOpenStatistics(false);
    return options;
  }
}
