package io.leasehold.api.incarnation;

import io.leasehold.api.incarnation.IncarnationSurvey.Group;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Binds a client to one incarnation, and decides when it moves to another. Any thread.
 *
 * <p>A client moves to a successor of its incarnation when its own shows no leader, and to any
 * other incarnation only when all its endpoints report that one.
 */
public final class IncarnationPin {
  /** Outlasts an election, during which a healthy cluster shows no leader either. */
  static final long LEADERLESS_NANOS = Duration.ofSeconds(2).toNanos();

  /** Lists the results of a survey. */
  public enum Verdict {
    /** The client's incarnation shows a leader. */
    CONFIRMED,
    /** The client has moved to another incarnation. */
    MOVED,
    /** One incarnation shows a leader, and another may still elect one. Survey again soon. */
    PENDING,
    /** There is no incarnation that the client may use now. */
    UNDECIDED
  }

  private Optional<ClusterIncarnation> own = Optional.empty();
  private long moves;

  /** Since when all surveys have been {@link Verdict#PENDING}. */
  private OptionalLong pendingSinceNanos = OptionalLong.empty();

  /** Returns the client's incarnation; empty before the first response. */
  public synchronized Optional<ClusterIncarnation> own() {
    return own;
  }

  /** Returns how often the client has moved to another incarnation. */
  public synchronized long moves() {
    return moves;
  }

  /** Returns the value of {@link IncarnationHeaders#INCARNATION} for a request. */
  public synchronized String expected() {
    return own.map(ClusterIncarnation::header).orElse(IncarnationHeaders.ANY);
  }

  /** Returns whether an incarnation differs from the client's. */
  synchronized boolean isForeign(ClusterIncarnation seen) {
    return own.isPresent() && !own.get().matches(seen);
  }

  /**
   * Returns whether a response is of the client's incarnation, and learns the IDs not known so far.
   */
  synchronized boolean accept(ClusterIncarnation seen) {
    if (isForeign(seen)) {
      return false;
    }
    own = Optional.of(own.orElse(seen).completedBy(seen));
    return true;
  }

  /**
   * Chooses the first incarnation, or moves to another, if a survey allows it.
   *
   * @param nowNanos from a monotonic clock
   */
  public synchronized Verdict decide(IncarnationSurvey survey, long nowNanos) {
    long sinceNanos = pendingSinceNanos.orElse(nowNanos);
    pendingSinceNanos = OptionalLong.empty();
    List<Group> led = survey.withLeader();
    if (own.isEmpty() && led.size() != 1) {
      return Verdict.UNDECIDED;
    }
    if (own.isEmpty() && survey.hasRival(led.get(0)) && isPending(sinceNanos, nowNanos)) {
      return Verdict.PENDING;
    }
    for (Group group : led) {
      if (accept(group.incarnation())) {
        return Verdict.CONFIRMED;
      }
    }
    ClusterIncarnation left = own.orElseThrow();
    for (Group group : led) {
      if (survey.isUnanimous(group, left)) {
        // A single address may be a load balancer, whose next connection reaches another member.
        return survey.hasOneEndpoint() && isPending(sinceNanos, nowNanos)
            ? Verdict.PENDING
            : moveTo(group);
      }
    }
    List<Group> successors = led.stream().filter(group -> group.succeeds(left)).toList();
    if (successors.size() != 1) {
      return Verdict.UNDECIDED;
    }
    return isPending(sinceNanos, nowNanos) ? Verdict.PENDING : moveTo(successors.get(0));
  }

  /** Returns whether the surveys have not been the same for long enough yet. */
  private boolean isPending(long sinceNanos, long nowNanos) {
    if (nowNanos - sinceNanos >= LEADERLESS_NANOS) {
      return false;
    }
    pendingSinceNanos = OptionalLong.of(sinceNanos);
    return true;
  }

  /** Counts a move that the IDs do not show, because the former incarnation had none. */
  public synchronized void moveUnderSameName() {
    moves++;
  }

  private Verdict moveTo(Group group) {
    own = Optional.of(group.incarnation());
    moves++;
    return Verdict.MOVED;
  }
}
