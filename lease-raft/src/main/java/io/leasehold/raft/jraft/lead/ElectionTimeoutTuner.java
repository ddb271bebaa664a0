package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the time without a leader by adjusting JRaft's election timer. Heartbeats do not reset
 * that timer: it only checks, each time it fires, how long the leader has been silent. Up to two
 * election timeouts plus the random delay can therefore pass before an election. This class resets
 * the timer so that members campaign in turn, and restores it once there is a leader:
 *
 * <ul>
 *   <li>If the leader's connections have closed, its process has died. The first member campaigns
 *       as soon as the leader's {@link VoteWindow} ends.
 *   <li>If the leader is only silent, it may be in garbage collection. It keeps its leadership for
 *       the longest window.
 * </ul>
 *
 * <p>On overloaded machines a voting round can outlast the random delay between candidates, and
 * elections fail repeatedly. The delay, which also extends the wait for votes, then doubles until
 * there is a leader.
 *
 * <p>Safety does not depend on this class: {@link LeaderStickiness} decides when a vote may be
 * granted.
 *
 * <p>Confined to the timer's threads by its lock, which is held while waiting for JRaft's lock. No
 * critical path waits for this lock.
 */
public final class ElectionTimeoutTuner {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeoutTuner.class);

  /** Checks per election timeout while there is no leader, or it is suspected. */
  private static final int CHECKS_PER_ELECTION = 20;

  /** Silence, as a share of the election timeout, after which the leader is suspected. */
  private static final double SUSPICION_SHARE = 0.3;

  /** Time for the other voters to become ready to vote before the first member campaigns. */
  private static final double MARGIN_SHARE = 0.02;

  /**
   * The delay between successive candidates. Simultaneous candidates split the vote, which costs
   * another timeout. An election takes a tenth of this.
   */
  private static final double STAGGER_SHARE = 0.25;

  private static final double JITTER_SHARE = 0.01;

  /** The random delay doubles each time this many election timeouts pass without a leader. */
  private static final int TIMEOUTS_PER_DOUBLING = 3;

  private static final double DELAY_SHARE_MAX = 4;

  private final NanoClock clock;
  private final LeaderStickiness stickiness;
  private final LongSupplier currentTerm;
  private final int electionTimeoutMillis;
  private final int longestWindowMillis;
  private final ScheduledExecutorService timer;
  private final Supplier<Leadership> leadership;
  private final String ownName;
  private final Supplier<List<String>> voters;
  private @Nullable Node node;
  private @Nullable ScheduledFuture<?> checks;
  private boolean hasty;
  private long hastySinceNanos;

  /**
   * While the timer is shortened: the window after which members campaign, and the term in which it
   * was shortened.
   */
  private int windowMillis;

  private long hastyTerm;
  private @Nullable String lastLeader;
  private boolean leaderless;
  private long leaderlessSinceNanos;

  /**
   * @param currentTerm the term this member is in, which rises as soon as it votes
   */
  public ElectionTimeoutTuner(
      NanoClock clock,
      LeaderStickiness stickiness,
      LongSupplier currentTerm,
      String ownName,
      int electionTimeoutMillis,
      ScheduledExecutorService timer,
      Supplier<Leadership> leadership,
      Supplier<List<String>> voters) {
    this.clock = clock;
    this.stickiness = stickiness;
    this.currentTerm = currentTerm;
    this.electionTimeoutMillis = electionTimeoutMillis;
    this.longestWindowMillis = millis(VoteWindow.longest(electionTimeoutMillis * 1_000_000L));
    this.timer = timer;
    this.leadership = leadership;
    this.ownName = ownName;
    this.voters = voters;
  }

  public synchronized void start(Node started) {
    node = started;
    planCheck();
  }

  /** A leader that was just heard cannot be suspected for a while. */
  private void planCheck() {
    if (checks != null) {
      checks.cancel(false);
    }
    long millis = Math.max(1, electionTimeoutMillis / CHECKS_PER_ELECTION);
    if (!hasty && !leaderless) {
      long silenceMillis = leadership.get().isLeader() ? 0 : stickiness.silenceNanos() / 1_000_000;
      millis =
          Math.max(millis, (long) (electionTimeoutMillis * SUSPICION_SHARE) - silenceMillis + 1);
    }
    try {
      checks = node == null ? null : timer.schedule(this::check, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("the member is stopping", e);
    }
  }

  public synchronized void stop() {
    node = null;
    planCheck();
  }

  private static int millis(long nanos) {
    return (int) ((nanos + 999_999) / 1_000_000);
  }

  /**
   * Records that the leader's connections to this member have closed. Any thread; does not block.
   */
  public void leaderDisconnected() {
    try {
      timer.execute(this::shortenUnlessLeading);
    } catch (RejectedExecutionException e) {
      LOG.debug("the member stops and stands for nothing any more", e);
    }
  }

  private synchronized void shortenUnlessLeading() {
    if (!leadership.get().isLeader()) {
      shorten(millis(stickiness.nanosToVote()));
      planCheck();
    }
  }

  /** Checks how long the leader has been silent. Timer threads. */
  synchronized void check() {
    Leadership now = leadership.get();
    spread(now.leader() == null && !now.isLeader());
    long silenceNanos = stickiness.silenceNanos();
    if (hasty) {
      boolean heardSince = silenceNanos < clock.nanoTime() - hastySinceNanos;
      if (now.isLeader() || (now.leader() != null && heardSince)) {
        relax();
      } else if (windowMillis < longestWindowMillis && isEarlyTurnOver()) {
        // Either a new leader's first message is still to come, or other members consider the old
        // leader alive.
        hasty = false;
        shorten(longestWindowMillis);
      }
    } else if (now.leader() != null
        && !now.isLeader()
        && silenceNanos > electionTimeoutMillis * 1_000_000L * SUSPICION_SHARE) {
      shorten(longestWindowMillis);
    }
    planCheck();
  }

  private boolean isEarlyTurnOver() {
    return currentTerm.getAsLong() != hastyTerm
        || clock.nanoTime() - hastySinceNanos > electionTimeoutMillis * 1_000_000L;
  }

  private void spread(boolean isLeaderless) {
    if (isLeaderless && !leaderless) {
      leaderlessSinceNanos = clock.nanoTime();
    }
    if ((isLeaderless || leaderless) && node != null) {
      leaderless = isLeaderless;
      node.getRaftOptions().setMaxElectionDelayMs(delayMillis());
    }
  }

  /** Returns the upper bound of the random delay, which grows with the time without a leader. */
  private int delayMillis() {
    double share = RaftSettings.ELECTION_DELAY_SHARE;
    if (leaderless) {
      long leaderlessMillis = (clock.nanoTime() - leaderlessSinceNanos) / 1_000_000;
      long doublings = leaderlessMillis / ((long) TIMEOUTS_PER_DOUBLING * electionTimeoutMillis);
      share = Math.min(DELAY_SHARE_MAX, share * Math.pow(2, (double) doublings));
    }
    return RaftSettings.delay(electionTimeoutMillis, share);
  }

  private void shorten(int afterMillis) {
    if (node == null || (hasty && afterMillis >= windowMillis)) {
      return;
    }
    hasty = true;
    hastySinceNanos = clock.nanoTime();
    hastyTerm = currentTerm.getAsLong();
    windowMillis = afterMillis;
    double turn = MARGIN_SHARE + STAGGER_SHARE * rank();
    setTimer(afterMillis + (int) (electionTimeoutMillis * turn), afterMillis, JITTER_SHARE);
  }

  private void relax() {
    if (hasty && node != null) {
      hasty = false;
      setTimer(electionTimeoutMillis, electionTimeoutMillis, RaftSettings.ELECTION_DELAY_SHARE);
    }
  }

  /**
   * Sets JRaft's election timer.
   *
   * @param silenceMillis for how long a leader must have been silent before this member votes for
   *     another, regardless of its own turn to campaign
   */
  private void setTimer(int timeoutMillis, int silenceMillis, double delayShare) {
    if (node != null) {
      RaftOptions options = node.getRaftOptions();
      // The delay is read when the timer is set, so members campaign in turn this once. If two
      // still collide, the usual random delay separates them.
      options.setMaxElectionDelayMs(RaftSettings.delay(electionTimeoutMillis, delayShare));
      node.resetElectionTimeoutMs(timeoutMillis);
      node.getOptions().setElectionTimeoutMs(silenceMillis);
      options.setMaxElectionDelayMs(delayMillis());
    }
  }

  /** Returns this member's position among the remaining voters, sorted by name. */
  private int rank() {
    String leader = leadership.get().leader();
    if (leader != null) {
      lastLeader = leader;
    }
    int rank = 0;
    for (String voter : voters.get()) {
      if (!voter.equals(lastLeader) && voter.compareTo(ownName) < 0) {
        rank++;
      }
    }
    return rank;
  }
}
