package io.leasehold.raft.join;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftMemberConfig.ClusterState;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.directory.DataDirectoryException;
import io.leasehold.raft.directory.LogProgress;
import io.leasehold.raft.directory.Quarantine;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.member.MembershipService;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.TwinFinder;
import io.leasehold.raft.proto.v1.RegisterReply;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the cluster before Raft starts, registers the member afterwards, and detects its removal.
 *
 * <p>A member whose data directory is new either bootstraps the cluster together with others that
 * are new as well, or comes late, or lost its data. The last must not vote: with its votes
 * forgotten it could help elect a leader that lacks acknowledged entries. The identity recorded for
 * its name distinguishes that case. The member then stops, or replaces that identity if its
 * settings say so.
 *
 * <p>Blocks its caller, one thread before and one after the start of Raft; ends when that thread is
 * interrupted.
 */
public final class ClusterJoin implements MembershipService.Self {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);

  private final RaftMemberConfig config;
  private final DataDirectory directory;
  private final JoinContext join;
  private final LogProgress progress;
  private final Quarantine quarantine;
  private final Bootstrap bootstrap;
  private final Registration registration;
  private final Replacement replacement;

  private volatile boolean isConfirmed;

  public ClusterJoin(
      RaftMemberConfig config,
      DataDirectory directory,
      Roster roster,
      MembershipClient calls,
      ReplicatedLog log,
      LogProgress progress,
      VotingRight votingRight,
      Quarantine quarantine,
      NanoClock clock,
      Consumer<String> waits) {
    this.config = config;
    this.directory = directory;
    this.join = new JoinContext(config, directory, roster, calls, log, clock, waits);
    this.progress = progress;
    this.quarantine = quarantine;
    Adoption adoption = new Adoption(join);
    this.bootstrap = new Bootstrap(join, adoption);
    this.registration = new Registration(join, adoption, quarantine, new IncarnationTally());
    this.replacement = new Replacement(join, registration, votingRight);
  }

  @Override
  public @Nullable Boolean isFresh() {
    // A previously admitted member cannot report whether it has data until its log is open.
    if (!progress.isOpen() && (!directory.isFresh() || directory.isReplacementOnRecord())) {
      return null;
    }
    return progress.heldIndex() == 0 && !join.hasLeader();
  }

  @Override
  public boolean isConfirmed() {
    return isConfirmed;
  }

  @Override
  public String identity() {
    return directory.identity();
  }

  @Override
  public long appliedIndex() {
    return progress.appliedIndex();
  }

  /**
   * Waits until this member may start Raft. Returns true when it starts as an initial member, false
   * when it starts without any vote, to be added by the leader.
   *
   * @throws OtherClusterException if this member is new to a cluster whose identity differs from
   *     the one derived from the settings; restart it under the identity in the exception
   */
  public boolean awaitAdmission() throws RaftStartException, DataDirectoryException {
    boolean isInitialMember = !join.roster.own().isAdded();
    if (!directory.isFresh() && !directory.isJoining()) {
      if (config.replace()) {
        LOG.info(
            "{} holds the data of member {}: nothing to replace", directory.root(), config.name());
      }
      refuseCopy();
      return isInitialMember;
    }
    if (config.replace() && directory.isFresh()) {
      directory.markJoining();
    }
    directory.establish();
    if (!directory.isJoining()) {
      bootstrapOrRegister(isInitialMember && config.initialClusterState() == ClusterState.NEW);
    }
    if (directory.isJoining()) {

      if (!directory.isReplacementOnRecord()) {
        replacement.awaitRecord();
      }
      return false;
    }
    // Written before Raft first runs here, so that a crash of all members while the cluster forms
    // leaves none of them waiting for a leader that needs it.
    directory.markStarted();
    return isInitialMember;
  }

  private void bootstrapOrRegister(boolean mayBootstrap)
      throws RaftStartException, DataDirectoryException {
    while (!(mayBootstrap && bootstrap.bootstrapsCluster()) && !registered()) {
      // The member with data may fall silent, so only a bootstrap that needs all can be retried.
      mayBootstrap &= !config.bootstrapsWithMajority();
      join.report("member {} is waiting for a leader to register it", config.name());
      join.pause();
    }
  }

  /** Returns whether this member is registered, or has begun to replace its previous identity. */
  private boolean registered() throws RaftStartException, DataDirectoryException {
    RegisterReply reply = registration.ask(false);
    if (reply != null && reply.getResult() == RegisterReply.Result.CONFLICT) {
      replacement.begin(reply);
    }
    return reply != null;
  }

  /** Fails if another process runs the member where the cluster expects this directory. */
  private void refuseCopy() throws RaftStartException, DataDirectoryException {
    String registered = directory.registeredUrl();
    String url = registered.isEmpty() ? config.ownAddress().url() : registered;
    TwinFinder.Twin twin = join.calls.findTwin(url).join();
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
    join.isRaftRunning = true;
    try {
      if (directory.isJoining()) {
        replacement.awaitVote();
      }
      bootstrapOrRegister(false);
      isConfirmed = true;
      directory.markRegistered(config.ownAddress().url());
      confirmed.run();
      new RemovalCheck(join, registration).run();
    } catch (RaftStartException e) {
      failUnlessStopping(fatal, e.error());
    } catch (DataDirectoryException e) {
      failUnlessStopping(fatal, new FatalError(FatalError.Kind.EXPECTED, Exceptions.message(e), e));
    }
  }

  private static void failUnlessStopping(FatalErrorHandler fatal, FatalError error) {
    if (!Thread.currentThread().isInterrupted()) {
      fatal.fail(error);
    }
  }
}
