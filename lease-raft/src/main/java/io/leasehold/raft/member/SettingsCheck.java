package io.leasehold.raft.member;

import io.leasehold.core.member.Membership;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.raft.ReplicatedLog;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the settings of a cluster's first start with the cluster that the data directory holds,
 * since they have no effect any more. Any thread.
 */
public final class SettingsCheck {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsCheck.class);

  /** How long a single voter may take to apply its log. */
  private static final long REPLAY_MINUTES = 10;

  private final RaftMemberConfig config;
  private final Roster roster;
  private final ReplicatedLog log;
  private final ReplicaMaintenance maintenance;

  public SettingsCheck(
      RaftMemberConfig config, Roster roster, ReplicatedLog log, ReplicaMaintenance maintenance) {
    this.config = config;
    this.roster = roster;
    this.log = log;
    this.maintenance = maintenance;
  }

  /**
   * Fails if the settings bootstrap a cluster of several members, while this member has always been
   * a cluster of its own. The others would bootstrap a second one. Call once Raft runs; blocks.
   */
  public void refuseLoneInitialMember() throws RaftStartException, InterruptedException {
    List<String> alone = List.of(config.name());
    if (config.initialClusterState() != ClusterState.NEW
        || config.initialCluster().size() == 1
        || roster.own().isAdded()
        || roster.own().cluster().raftAddresses().size() > 1
        || !log.voters().equals(alone)) {
      return;
    }
    // Only the whole log shows whether a member was ever added.
    CountDownLatch leads = new CountDownLatch(1);
    log.onLeadershipChange(leadership -> leads.countDown());
    boolean isReplayed = log.lessor() != null || leads.await(REPLAY_MINUTES, TimeUnit.MINUTES);
    if (isReplayed && log.lessor() != null && roster.everMembers() == 1) {
      throw new RaftStartException(
          String.format(
              "%s: holds a cluster of %s alone, but --initial-cluster names %s. To bootstrap that"
                  + " cluster, move the data directory aside. To keep the data, start with"
                  + " --initial-cluster-state existing, and add the other members with \"leasectl member add\"",
              config.dataDirectory().toAbsolutePath(),
              config.name(),
              String.join(", ", config.initialCluster().keySet())));
    }
  }

  /** Warns of another token, and of listed members that the cluster does not have. */
  public void warnOfDifferences() {
    String token = config.clusterToken();
    if (!token.equals(roster.own().cluster().token())
        && !token.equals(RaftMemberConfig.DEFAULT_TOKEN)) {
      LOG.warn(
          "--initial-cluster-token {} differs from the token of the cluster that this member joined, and has no effect",
          token);
    }

    warnOfStrangers();
  }

  private void warnOfStrangers() {
    log.readBarrier(
        isCurrent -> {
          if (!isCurrent) {
            // A joining member knows only the initial members until it has caught up.
            log.whenApplied(maintenance.status().appliedIndex() + 1, this::warnOfStrangers);
            return;
          }
          List<String> strangers = strangers();
          if (!strangers.isEmpty()) {
            LOG.warn(
                "--initial-cluster lists members that are not in the cluster: {}. The flag is ignored after the first start; use \"leasectl member add\" to add a member",
                String.join(", ", strangers));
          }
        });
  }

  private List<String> strangers() {
    Set<String> urls =
        roster.present().stream().map(Membership::peerUrl).collect(Collectors.toSet());
    return config.initialCluster().entrySet().stream()
        .filter(listed -> !listed.getKey().equals(config.name()))
        .filter(listed -> roster.named(listed.getKey()) == null)
        .filter(listed -> !urls.contains(listed.getValue().url()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
