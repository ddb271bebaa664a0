package io.leasehold.raft.leaderlease;

import io.leasehold.core.time.NanoClock;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a member from granting or requesting votes while it must assume that a leader is alive.
 * This is a stricter form of the Raft dissertation, section 6.4.1. It applies for the window
 * announced in the leader's last message, and after startup, when earlier messages are forgotten.
 * The leader lease depends on this.
 *
 * <p>A promised window is never shortened: a leader that announces a short window may still hold a
 * lease based on a longer one.
 *
 * <p>A leadership transfer is exempt: the old leader releases its lease for the rest of its term
 * before asking the successor to campaign.
 *
 * <p>Any thread. Recording a leader's message costs two volatile accesses, and blocks only while a
 * vote is being considered.
 */
public final class LeaderStickiness {

  private final NanoClock clock;

  private final AtomicInteger votesInProgress = new AtomicInteger();
  private final Object voting = new Object();
  private final Object hearing = new Object();
  private long highestLeaderTerm;
  private volatile long receivedNanos;

  /** The last announced window; initially the startup window. */
  private volatile long windowNanos;

  /** Until when this member neither grants nor asks for votes. */
  private volatile long refusesUntilNanos;

  /** The term for which a leader has asked this member to campaign; 0 for none. */
  private volatile long appointedTerm;

  private volatile BooleanSupplier abstains = () -> false;

  /**
   * @param startWindowNanos how long a leader from before startup is assumed to be alive
   */
  public LeaderStickiness(NanoClock clock, long startWindowNanos) {
    this.clock = clock;

    this.receivedNanos = clock.nanoTime();
    this.windowNanos = startWindowNanos;
    this.refusesUntilNanos = receivedNanos + startWindowNanos;
  }

  /** Makes this member neither grant nor request any vote while a condition holds. */
  public void abstainWhile(BooleanSupplier condition) {
    abstains = condition;
  }

  /**
   * Records a message from the leader of {@code term} before it is handled. Once the leader
   * receives this member's response, no vote considered without knowledge of the message can still
   * be granted.
   *
   * @param leaderWindowNanos how long this leader relies on votes being refused: announced in the
   *     message, or {@link VoteWindow#longest} for the leader's election timeout
   */
  public void leaderContacted(long term, long leaderWindowNanos) {
    synchronized (hearing) {
      if (term < highestLeaderTerm) {
        return; // a deposed leader: its messages are refused and prove nothing
      }
      highestLeaderTerm = term;
      // Read inside this block, so that a delayed thread never moves the time backwards.
      long now = clock.nanoTime();
      receivedNanos = now;
      windowNanos = leaderWindowNanos;
      refuseUntil(now + leaderWindowNanos);
    }
    if (votesInProgress.get() > 0) {
      synchronized (voting) {
        // Wait for the vote that may have been let through just before.
      }
    }
  }

  /**
   * Records that this member has just proven that it leads. It then refuses votes like its
   * followers: otherwise a single disconnected follower could depose it. Unlike {@link
   * #leaderContacted}, this promises nothing and waits for nothing, so callers may hold JRaft's
   * locks.
   */
  public void leadershipProven(long ownWindowNanos) {
    synchronized (hearing) {
      refuseUntil(clock.nanoTime() + ownWindowNanos);
    }
  }

  private void refuseUntil(long nanos) {
    if (nanos - refusesUntilNanos > 0) {
      refusesUntilNanos = nanos;
    }
  }

  /**
   * Considers a vote that another member asks for, unless a live leader must be assumed; returns
   * null when it was not considered.
   *
   * @param transfer whether the request follows from a transfer of leadership
   */
  public <T> @Nullable T considerVote(boolean transfer, Supplier<T> vote) {
    votesInProgress.incrementAndGet();
    try {
      synchronized (voting) {
        if (abstains.getAsBoolean() || (!transfer && assumesLiveLeader())) {
          return null;
        }
        return vote.get();
      }
    } finally {
      votesInProgress.decrementAndGet();
    }
  }

  /** Returns whether a vote would be considered now. */
  public boolean mayGrantPreVote() {
    return !abstains.getAsBoolean() && !assumesLiveLeader();
  }

  /** Returns whether this member may request votes or pre-votes for {@code term}. */
  public boolean mayAskForVotes(long term, boolean preVote) {
    return !abstains.getAsBoolean() && (isSuccessor(term, preVote) || !assumesLiveLeader());
  }

  /**
   * Records that the leader of {@code term} asked this member to campaign. A request that arrives
   * after that term has ended cannot start an election for the next term, so it has no effect.
   */
  public void appointedSuccessor(long term) {
    appointedTerm = term + 1;
  }

  /** Returns whether this member's election of {@code term} follows from a transfer. */
  public boolean isSuccessor(long term, boolean preVote) {
    return !preVote && appointedTerm == term;
  }

  /** Returns the time since the last message from a leader, or since startup. */
  public long silenceNanos() {
    return clock.nanoTime() - receivedNanos;
  }

  /**
   * Returns how long it takes, if the leader has just died, until this member and the leader's
   * other followers may vote.
   */
  public long nanosToVote() {
    return Math.max(windowNanos, refusesUntilNanos - clock.nanoTime());
  }

  /** Returns whether the last message from a leader was in {@code term}. */
  public boolean wasLastContactedIn(long term) {
    synchronized (hearing) {
      return term == highestLeaderTerm;
    }
  }

  private boolean assumesLiveLeader() {
    return clock.nanoTime() - refusesUntilNanos < 0;
  }
}
