package io.leasehold.raft.member;

import io.leasehold.core.member.Membership;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.directory.MemberIdentity;
import io.leasehold.raft.directory.Quarantine;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.KnownMember;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the cluster before Raft starts, registers the member afterwards, and detects its removal.
 *
 * <p>A member whose data directory is new either founds the cluster together with others that are
 * new as well, or comes late, or lost its data. The last must not vote: with its votes forgotten it
 * could help elect a leader that lacks acknowledged entries. The identity recorded for its name
 * distinguishes that case. The member then stops, or replaces that identity if its settings say so.
 *
 * <p>Blocks its caller, one thread before and one after the start of Raft; ends when that thread is
 * interrupted.
 */
public final class ClusterJoin implements MembershipService.Self {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

  private static final long PAUSE_NANOS = 200_000_000;
  private static final long REPORT_NANOS = 3_000_000_000L;

  /** How long a starting member waits to be added. */
  private static final long ADDED_NANOS = 15_000_000_000L;

  /** Without a leader for so long, a member asks whether it was removed. */
  private static final long LEADERLESS_NANOS = 3_000_000_000L;

  /** After so long, a starting member also asks those that its roster lacks. */
  private static final long UNLISTED_NANOS = 3_000_000_000L;

  private static final long LOOK_NANOS = 1_000_000_000;

  private final RaftMemberConfig config;
  private final DataDirectory directory;
  private final Roster roster;
  private final ClusterIdentity cluster;
  private final MembershipClient calls;
  private final ReplicatedLog log;
  private final LogProgress progress;

  private final Quarantine quarantine;
  private final NanoClock clock;

  private final long begunNanos;
  private long reportedNanos;
  private String reportedFinding = "";

  /** Whether Raft is running; from then on the cluster identity is fixed. */
  private boolean isAdmitted;

  private volatile boolean isConfirmed;

  public ClusterJoin(
      RaftMemberConfig config,
      DataDirectory directory,
      Roster roster,
      MembershipClient calls,
      ReplicatedLog log,
      LogProgress progress,
      Quarantine quarantine,
      NanoClock clock) {
    this.config = config;
    this.directory = directory;
    this.roster = roster;
    this.cluster = roster.own().cluster();
    this.calls = calls;
    this.log = log;
    this.progress = progress;

    this.quarantine = quarantine;
    this.clock = clock;

    this.begunNanos = clock.nanoTime();
    this.reportedNanos = begunNanos;
  }

  @Override
  public @Nullable Boolean isFresh() {
    // A previously admitted member cannot report whether it has data until its log is open.
    if (!progress.isOpen() && (!directory.isFresh() || directory.isReplacementOnRecord())) {
      return null;
    }
    return progress.heldIndex() == 0 && !hasLeader();
  }

  @Override
  public boolean isConfirmed() {
    return isConfirmed;
  }

  @Override
  public String identity() {
    return directory.identity();
  }

  private boolean hasLeader() {
    return log.leadership().leader() != null;
  }

  /**
   * Waits until this member may start Raft. Returns true when it starts as a founding member, false
   * when it starts without any vote, to be added by the leader.
   *
   * @throws OtherClusterException if this member is new to a cluster whose identity differs from
   *     the one derived from the settings; restart it under the identity in the exception
   */
  public boolean awaitAdmission() throws RaftStartException, DataDirectoryException {
    boolean isFounder = !roster.own().isAdded();
    if (!directory.isFresh() && !directory.isJoining()) {
      if (config.replace()) {
        LOG.info(
            "{} holds the data of member {}: nothing to replace", directory.root(), config.name());
      }
      refuseCopy();
      return isFounder;
    }
    if (config.replace() && directory.isFresh()) {
      directory.markJoining();
    }
    directory.establish();
    if (!directory.isJoining()) {
      foundOrRegister(isFounder && config.initialClusterState() == ClusterState.NEW);
    }
    if (directory.isJoining()) {
      // Also after a restart: until its previous identity is known to have lost its vote, this
      // member must neither vote nor acknowledge entries under that name.
      if (!directory.isReplacementOnRecord()) {
        awaitReplacementOnRecord();
        directory.markReplacementOnRecord();
      }
      return false;
    }
    // Written before Raft first runs here, so that a crash of all members while the cluster forms
    // leaves none of them waiting for a leader that needs it.
    directory.markStarted();
    return isFounder;
  }

  private void foundOrRegister(boolean mayFound) throws RaftStartException, DataDirectoryException {
    while (!(mayFound && foundsCluster()) && !registered()) {
      // The member with data may fall silent, so only a founding that needs all can be retried.
      mayFound &= config.autoReplace();
      report("member {} is waiting for a leader to register it", config.name());
      pause();
    }
  }

  /** Fails if another process runs the member where the cluster expects this directory. */
  private void refuseCopy() throws RaftStartException, DataDirectoryException {
    String registered = directory.registeredUrl();
    String url = registered.isEmpty() ? config.ownAddress().url() : registered;
    TwinFinder.Twin twin = calls.findTwin(url).join();
    if (twin != null) {
      throw new RaftStartException(quarantine.mark(TwinFinder.copyOf(config.name(), twin)));
    }
  }

  /**
   * Ensures that the leader has recorded this member and, if it is a replacement, that it votes.
   * Then checks for its removal for as long as the member runs.
   *
   * @param confirmed runs once the member is registered
   * @param fatal notified if the cluster has another identity under this name, or has removed this
   *     member
   */
  public void confirm(Runnable confirmed, FatalErrorHandler fatal) {
    isAdmitted = true;
    try {
      if (directory.isJoining()) {
        // By now this member may be the leader that has to answer.
        while (!ask(peersAndSelf(), true, true)) {
          report("member {} is waiting to be added to the voters", config.name());
          pause();
        }
        directory.markStarted();
        directory.markJoined();
        LOG.info("member {} has been replaced and is a voter again", config.name());
      }
      foundOrRegister(false);
      isConfirmed = true;
      directory.markRegistered(config.ownAddress().url());
      confirmed.run();
      awaitRemoval();
    } catch (RaftStartException | DataDirectoryException e) {
      if (!Thread.currentThread().isInterrupted()) {
        fatal.fail(String.valueOf(e.getMessage()));
      }
    }
  }

  /**
   * Ends when another member rejects this one as removed. A removed member is never notified that
   * its removal completed: no leader contacts it any more, so it must poll.
   */
  private void awaitRemoval() throws RaftStartException, DataDirectoryException {
    long ledNanos = clock.nanoTime();
    while (true) {
      pause(LOOK_NANOS);
      if (hasLeader()) {
        ledNanos = clock.nanoTime();
      } else if (clock.nanoTime() - ledNanos > LEADERLESS_NANOS) {
        boolean unused = registered();
      }
    }
  }

  /**
   * Waits until enough members answer, and returns whether all that did are new, so that this one
   * may found the cluster with them.
   */
  private boolean foundsCluster() throws RaftStartException {
    // Where volumes get lost, an empty majority must not be taken for a first start.
    int needed = config.autoReplace() ? peers().size() + 1 : cluster.raftAddresses().size() / 2 + 1;
    while (true) {
      List<String> silent = new ArrayList<>();
      int reached = 1;
      OtherClusters others = new OtherClusters(roster.own(), cluster.raftAddresses().keySet());
      for (String peer : peers()) {
        HelloReply reply = hello(peer, others);
        if (reply == null) {
          silent.add(peer);
        } else if (!reply.getFresh()) {
          return false;
        } else {
          reached++;
        }
      }
      if (reached >= needed) {
        return true;
      }
      stopIfOdd(others);
      report(
          "{} members must be up to bootstrap the cluster; waiting for {}",
          needed,
          String.join(", ", silent));
      pause();
    }
  }

  private @Nullable HelloReply hello(String peer, OtherClusters others) throws RaftStartException {
    HelloReply reply = calls.hello(peer);
    if (reply == null) {
      return null;
    }
    ClusterIdentity formed = ClusterIdentity.of(reply.getCluster());
    if (formed != null && joinsUnasked(formed)) {
      return reply;
    }
    if (formed != null && formed.hasMembersOf(cluster)) {
      adopt(MemberIdentity.ofFounder(formed, config.name()));
    }
    boolean isOfAnother = reply.getClusterId() != cluster.id();
    // In an existing cluster, another member may now have the intended member's former address.
    if (isOfAnother || (reply.getFresh() && !reply.getName().equals(peer))) {
      others.add(
          peer,
          String.format(
              "%s is member %s of cluster %016x, not member %s of cluster %016x;"
                  + " check --initial-cluster and --initial-cluster-token",
              config.initialCluster().get(peer),
              reply.getName(),
              reply.getClusterId(),
              peer,
              cluster.id()));
      return null;
    }
    return reply;
  }

  /** Returns whether a running cluster is this member's, although its founders may be others. */
  private boolean joinsUnasked(ClusterIdentity formed) {
    return config.autoReplace() && formed.token().equals(cluster.token());
  }

  private void stopIfOdd(OtherClusters others) throws RaftStartException {
    String verdict = hasLeader() ? null : others.verdict();
    if (verdict != null) {
      throw new RaftStartException(verdict);
    }
    String finding = others.finding();
    if (finding != null && !finding.equals(reportedFinding)) {
      reportedFinding = finding;
      LOG.warn("{}", finding);
    }
  }

  /**
   * Aborts a start under the wrong cluster identity if this member does belong to the cluster: its
   * settings list the current members and addresses instead of the initial ones. Only an operator
   * can distinguish that from another cluster with the same member names.
   */
  private void adopt(MemberIdentity identity) throws RaftStartException {
    ClusterIdentity formed = identity.cluster();
    boolean isKnown = formed.id() == cluster.id() && identity.addedId() == roster.own().addedId();
    if (isAdmitted || !directory.isFresh() || isKnown) {
      return;
    }
    // A replacement may have been begun by a former start.
    boolean isOfExisting =
        directory.isJoining() || config.initialClusterState() == ClusterState.EXISTING;
    if (!isOfExisting && !joinsUnasked(formed)) {
      throw new RaftStartException(
          String.format(
              "cluster %016x has %s, and was %s; if member %s"
                  + " belongs to it, start it with --initial-cluster-state existing; otherwise check"
                  + " --initial-cluster and --initial-cluster-token",
              formed.id(),
              identity.isAdded() ? "a member at " + config.ownAddress() : "these members",
              formed.origin().isEmpty()
                  ? "bootstrapped at different addresses"
                  : "restored from a backup",
              config.name()));
    }
    throw new OtherClusterException(
        String.format(
            "member %s belongs to cluster %016x, not %016x; check --initial-cluster",
            config.name(), formed.id(), cluster.id()),
        identity);
  }

  private void awaitReplacementOnRecord() throws RaftStartException, DataDirectoryException {
    LOG.info("member {} is replacing its previous instance", config.name());
    try {
      while (!ask(peers(), true, false)) {
        report("member {} is waiting for a leader to carry out the replacement", config.name());
        pause();
      }
    } catch (RaftStartException e) {
      if (!(e instanceof OtherClusterException) && !Thread.currentThread().isInterrupted()) {
        // A later start without --replace-member must not go on with a refused replacement.
        directory.markJoined();
      }
      throw e;
    }
  }

  private boolean registered() throws RaftStartException, DataDirectoryException {
    return ask(peersAndSelf(), false, true);
  }

  /**
   * Asks one member after the other to register this one. Returns whether one has, or whether this
   * member must replace its previous identity instead.
   */
  private boolean ask(List<String> members, boolean replace, boolean running)
      throws RaftStartException, DataDirectoryException {
    List<String> voters = log.voters();
    OtherClusters others = new OtherClusters(roster.own(), voters.isEmpty() ? named() : voters);
    for (String member : members) {
      if (settles(calls.register(member, replace, running), member, others)) {
        return true;
      }
    }
    // Removed members may be silent, and must not delay an ordinary start.
    if (clock.nanoTime() - begunNanos > UNLISTED_NANOS || others.verdict() != null) {
      for (String url : calls.unlistedUrls()) {
        RegisterReply reply = calls.registerUnlisted(url, replace, running);
        if (settles(reply, url, others)) {
          return true;
        }
        if (reply != null && reply.getResult() == RegisterReply.Result.TRY_AGAIN) {
          others.doubtVoters();
        }
      }
    }
    stopIfOdd(others);
    return false;
  }

  /** Acts on the reply to a registration, and returns whether nobody else needs to be asked. */
  private boolean settles(@Nullable RegisterReply reply, String peer, OtherClusters others)
      throws RaftStartException, DataDirectoryException {
    if (reply == null) {
      return false;
    }
    switch (reply.getResult()) {
      case DONE, ON_RECORD -> {
        return true;
      }
      case CONFLICT -> {
        beginReplacement(reply);
        return true;
      }
      case RUNS_ELSEWHERE -> throw new RaftStartException(quarantine.mark(reply.getDetail()));
      case REFUSED -> refused(peer, reply, others);
      default -> {}
    }
    return false;
  }

  /** Fails unless this member may replace the identity that the leader has on record for it. */
  private void beginReplacement(RegisterReply conflict)
      throws RaftStartException, DataDirectoryException {
    // Once Raft runs here, this directory is the one that was replaced.
    boolean isWanted = config.autoReplace() && !isAdmitted;
    if (!isWanted || !conflict.getFencesReplaced()) {
      // A path that was mistyped looks like a lost disk.
      throw new RaftStartException(
          directory.root()
              + ": holds no data for this member; if the data is elsewhere, fix --data-dir. The cluster reports: "
              + conflict.getDetail()
              + (isWanted ? "; --auto-replace-member works once all members were upgraded" : ""));
    }
    LOG.warn(
        "member {} has lost its data: {} is empty. It replaces its previous instance, as"
            + " --auto-replace-member allows, and does not vote until it has caught up",
        config.name(),
        directory.root());
    directory.markJoining();
  }

  private void refused(String peer, RegisterReply reply, OtherClusters others)
      throws RaftStartException {
    ClusterIdentity formed = ClusterIdentity.of(reply.getCluster());
    if (formed == null) {
      throw new RaftStartException(reply.getDetail());
    }
    boolean isOfAnother = formed.id() != cluster.id();
    // As in etcd, a member that is added needs no token: "member add" prints none.
    boolean mayBeAdded =
        config.initialClusterState() == ClusterState.EXISTING || joinsUnasked(formed);
    boolean needsToken = !mayBeAdded || (reply.getIsMember() && !isAddedAtOwnUrl(reply));
    boolean hasAdopted = !roster.own().members().isEmpty();
    boolean mayAdopt =
        !isAdmitted && !hasAdopted && (!needsToken || formed.token().equals(cluster.token()));
    if (!mayAdopt && isOfAnother) {
      others.add(peer, reply, formed);
    } else if (!mayAdopt) {
      throw new RaftStartException(reply.getDetail());
    } else if (reply.getLacksLeader()) {
      // It may be left over from a cluster that was recovered without it.
      report("member {} is waiting for {}'s cluster to elect a leader", config.name(), peer);
    } else if (reply.getIsMember() || formed.hasMembersOf(cluster)) {
      // A member of an earlier release does not report the member list.
      adopt(new MemberIdentity(formed, config.name(), reply.getMemberId(), members(reply)));
      throw new RaftStartException(reply.getDetail());
    } else if (!mayBeAdded && isOfAnother) {
      others.add(peer, reply, formed);
    } else if (!mayBeAdded || clock.nanoTime() - begunNanos > ADDED_NANOS) {
      // Until then, the queried member may not know yet that this one was added.
      throw new RaftStartException(mayBeAdded ? notAdded(formed) : reply.getDetail());
    }
  }

  /** The name alone is no proof: another cluster may have a member of that name. */
  private boolean isAddedAtOwnUrl(RegisterReply reply) {
    return reply.getMembersList().stream()
        .anyMatch(
            member ->
                member.getId() == reply.getMemberId()
                    && member.getPeerUrl().equals(config.ownAddress().url()));
  }

  private String notAdded(ClusterIdentity formed) {
    String url = calls.ownPeerUrl();
    return String.format(
        "cluster %016x has no member at %s; add it first: leasectl member add %s --peer-urls=%s",
        formed.id(), url, config.name(), url);
  }

  private static List<Membership> members(RegisterReply reply) {
    List<Membership> members = new ArrayList<>();
    for (KnownMember member : reply.getMembersList()) {
      members.add(
          Membership.ofFounder(
              member.getId(), member.getName(), member.getRaftAddress(), member.getPeerUrl()));
    }
    return members;
  }

  /** Returns the names of the other members that have a name. */
  private List<String> peers() {
    return named().stream().filter(name -> !name.equals(config.name())).toList();
  }

  private List<String> peersAndSelf() {
    return Stream.concat(peers().stream(), Stream.of(config.name())).toList();
  }

  private List<String> named() {
    return roster.present().stream().map(Membership::name).filter(name -> !name.isEmpty()).toList();
  }

  private void report(String format, Object... arguments) {
    long now = clock.nanoTime();
    if (now - reportedNanos > REPORT_NANOS) {
      reportedNanos = now;
      LOG.info(format, arguments);
    }
  }

  private static void pause() throws RaftStartException {
    pause(PAUSE_NANOS);
  }

  private static void pause(long nanos) throws RaftStartException {
    LockSupport.parkNanos(nanos);
    if (Thread.currentThread().isInterrupted()) {
      throw new RaftStartException("interrupted while waiting for the other members");
    }
  }
}
