package io.leasehold.server.route;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.Renewer;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves renewals, TTL queries and proposals on the leader, and confirms leadership before it
 * reports a lease as alive (rule S6).
 *
 * <p>Only this class enforces the rule. A positive response requires a proof of leadership obtained
 * after the lessor answered. "No such lease" requires a read barrier. While this member does not
 * lead or is not promoted, requests fail.
 *
 * <p>Any thread; nothing blocks.
 */
public final class LocalLeader implements LeaderOperations {
  /** Sentinel TTL for a lease that was renewed without a proof of leadership. */
  private static final long UNPROVEN = -4;

  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final NanoClock clock;
  private final Consumer<ProposalResult> observer;
  private final BiConsumer<RequestId, Rejection> refused;

  /**
   * @param observer receives each command's outcome, if the leader learns it
   * @param refused receives each request whose command was not appended. Both are called from any
   *     thread and must not block
   */
  public LocalLeader(
      ReplicatedLog log,
      ReplicatedState state,
      NanoClock clock,
      Consumer<ProposalResult> observer,
      BiConsumer<RequestId, Rejection> refused) {
    this.log = log;
    this.state = state;
    this.clock = clock;
    this.observer = observer;
    this.refused = refused;
  }

  /**
   * Renews the leases that can be renewed from memory. Reads the clock once and proves leadership
   * once for all of them; allocates nothing.
   *
   * @param answers filled with a number for each lease: the TTL in milliseconds if the renewal may
   *     be acknowledged; else a negative one, and {@link #renew(long[], RenewalReply)} takes over.
   *     May be {@code leaseIds} itself
   * @return how many renewals may be acknowledged
   */
  public int renew(long[] leaseIds, int count, long[] answers) {
    return renew(null, leaseIds, count, answers);
  }

  /**
   * As {@link #renew(long[], int, long[])}, for a client of this member, which is recorded in the
   * leases.
   *
   * @param by null for the clients of another member
   */
  int renew(@Nullable Renewer by, long[] leaseIds, int count, long[] answers) {
    Lessor lessor = log.lessor();
    if (lessor == null) {
      Arrays.fill(answers, 0, count, Lessor.NOT_LEADING);
      return 0;
    }
    long nowNanos = clock.nanoTime();
    int moment = Renewer.moment(nowNanos);
    int renewed = 0;
    for (int i = 0; i < count; i++) {
      long answer = lessor.renew(leaseIds[i], nowNanos, by, moment);
      answers[i] = answer;
      renewed += answer > 0 ? 1 : 0;
    }
    // Checked after the lessor has answered for all of them (rule S6).
    if (renewed == 0 || log.isCertainlyLeader(lessor.term())) {
      return renewed;
    }
    for (int i = 0; i < count; i++) {
      answers[i] = answers[i] > 0 ? UNPROVEN : answers[i];
    }
    return 0;
  }

  /**
   * Renews leases, waiting as needed for a proof of leadership, the log, or a read barrier before
   * reporting a missing lease.
   */
  @Override
  public void renew(long[] leaseIds, RenewalReply reply) {
    int[] positions = new int[leaseIds.length];
    Arrays.setAll(positions, i -> i);
    renew(leaseIds, positions, false, reply);
  }

  private void renew(
      long[] leaseIds, int[] positions, boolean isBehindBarrier, RenewalReply reply) {
    Lessor lessor = log.lessor();
    if (lessor == null) {
      reply.failed(positions, RequestFailure.NO_LEADER);
      return;
    }
    long nowNanos = clock.nanoTime();
    long[] answers = new long[positions.length];
    for (int i = 0; i < positions.length; i++) {
      answers[i] = lessor.renew(leaseIds[positions[i]], nowNanos);
    }
    int[] renewed = select(positions, answers, answer -> answer > 0);
    if (renewed.length > 0) {
      long[] ttlMillis = Arrays.stream(answers).filter(answer -> answer > 0).toArray();
      whenProven(
          lessor.term(),
          () -> reply.answered(renewed, ttlMillis),
          () -> reply.failed(renewed, RequestFailure.NO_LEADER));
    }
    int[] missing = select(positions, answers, answer -> answer == Lessor.NOT_FOUND);
    if (missing.length > 0) {
      if (isBehindBarrier) {
        reply.notFound(missing);
      } else {
        behindReadBarrier(
            () -> renew(leaseIds, missing, true, reply),
            () -> reply.failed(missing, RequestFailure.NO_LEADER));
      }
    }
    for (int position : select(positions, answers, answer -> answer == Lessor.WAITS_FOR_LOG)) {
      lessor.renewThroughLog(
          leaseIds[position], nowNanos, answer -> answerLogged(position, answer, reply));
    }
    int[] demoted = select(positions, answers, answer -> answer == Lessor.NOT_LEADING);
    if (demoted.length > 0) {
      reply.failed(demoted, RequestFailure.NO_LEADER);
    }
  }

  /** Returns the positions whose answers are of one kind. */
  private static int[] select(int[] positions, long[] answers, LongPredicate isOfKind) {
    return IntStream.range(0, positions.length)
        .filter(i -> isOfKind.test(answers[i]))
        .map(i -> positions[i])
        .toArray();
  }

  /** Delivers the outcome of a renewal that went through the log, which proves leadership. */
  private static void answerLogged(int position, long answer, RenewalReply reply) {
    int[] positions = {position};
    if (answer > 0) {
      reply.answered(positions, new long[] {answer});
    } else if (answer == Lessor.NOT_FOUND) {
      reply.notFound(positions);
    } else {
      reply.failed(positions, RequestFailure.NO_LEADER);
    }
  }

  @Override
  public void remaining(long leaseId, Reply<TimeLeft> reply) {
    remaining(leaseId, false, reply);
  }

  private void remaining(long leaseId, boolean isBehindBarrier, Reply<TimeLeft> reply) {
    Lessor lessor = log.lessor();
    Lease lease = state.leases().get(leaseId);
    long remainingMillis;
    if (lessor == null) {
      remainingMillis = Lessor.NOT_LEADING;
    } else if (lease == null) {
      remainingMillis = Lessor.NOT_FOUND;
    } else {
      remainingMillis = lessor.remainingMillis(leaseId, clock.nanoTime());
    }
    Runnable failed = () -> reply.failed(RequestFailure.NO_LEADER);
    if (lessor == null || remainingMillis == Lessor.NOT_LEADING) {
      failed.run();
    } else if (remainingMillis == Lessor.WAITS_FOR_LOG) {
      lessor.whenRevokeDecided(leaseId, () -> remaining(leaseId, isBehindBarrier, reply));
    } else if (remainingMillis >= 0 && lease != null) {
      TimeLeft left = new TimeLeft(Math.min(remainingMillis, lease.ttlMillis()), lease.ttlMillis());
      whenProven(lessor.term(), () -> reply.answered(left), failed);
    } else if (isBehindBarrier) {
      reply.answered(TimeLeft.NO_LEASE);
    } else {
      behindReadBarrier(() -> remaining(leaseId, true, reply), failed);
    }
  }

  /**
   * As {@link LeaderOperations#append}. A revoke goes through the lessor, which blocks the lease's
   * renewals from before the append until the log has answered (rule S3).
   */
  @Override
  public void append(LoggedCommand command, long term) {
    Lessor lessor = log.lessor();
    if (lessor == null || lessor.term() != term) {
      refused.accept(command.request(), Rejection.NOT_LEADER);
      return;
    }
    CommandLog.Callback callback =
        result -> {
          observer.accept(result);
          if (result instanceof ProposalResult.Rejected rejected) {
            refused.accept(command.request(), rejected.reason());
          }
        };
    if (Command.leaseEndedBy(command.command()) != 0) {
      lessor.revoke(command, callback);
    } else {
      log.propose(command, term, callback);
    }
  }

  private void whenProven(long term, Runnable proven, Runnable notProven) {
    log.leaderBarrier(term, isProven -> (isProven ? proven : notProven).run());
  }

  private void behindReadBarrier(Runnable passed, Runnable failed) {
    log.readBarrier(isPassed -> (isPassed ? passed : failed).run());
  }
}
