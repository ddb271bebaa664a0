package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.leaderlease.CoalescedRounds;
import io.leasehold.raft.leaderlease.LeaderLease.Round;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proves leadership by rounds of heartbeats that a majority of voters answers (Raft dissertation,
 * section 6.4). While the voters change, it needs majorities of both the old and the new
 * configuration. Calls share rounds. Any thread; nothing blocks the caller.
 *
 * <p>JRaft's own rounds count responses without checking their terms, and let two followers'
 * responses share one slot.
 */
public final class HeartbeatRounds {
  private static final Logger LOG = LoggerFactory.getLogger(HeartbeatRounds.class);

  /** The term reported by a round that did not prove leadership. */
  static final long UNPROVEN = -1;

  private static final Round FAILED = new Round(UNPROVEN, 0, 0);

  /** The voters of one configuration. */
  public record Electorate(List<PeerId> others, boolean isOwnIncluded) {
    int majority() {
      return (others.size() + (isOwnIncluded ? 1 : 0)) / 2 + 1;
    }
  }

  private final Replicators replicators;
  private final Supplier<Round> beginning;
  private final Supplier<List<Electorate>> electorates;
  private final Executor executor;
  private final ScheduledExecutorService timer;
  private final int timeoutMillis;
  private final CoalescedRounds<Round> rounds = new CoalescedRounds<>(this::run, FAILED);

  /**
   * Followers with a send in progress, so that a stalled replicator does not block more threads.
   */
  private final Set<PeerId> sending = ConcurrentHashMap.newKeySet();

  /**
   * @param beginning called before each round, when the one before is over; its term is the one
   *     that this member leads, or {@link #UNPROVEN}
   * @param electorates the voter sets, which each round reads anew; a majority of each must
   *     respond. Without any, nothing is proved
   * @param executor may wait for JRaft's locks
   * @param timeoutMillis a round that has no result by then fails, so that a missing response does
   *     not block all later rounds
   */
  HeartbeatRounds(
      Supplier<Round> beginning,
      Supplier<List<Electorate>> electorates,
      Replicators replicators,
      Executor executor,
      ScheduledExecutorService timer,
      int timeoutMillis) {
    this.replicators = replicators;
    this.beginning = beginning;
    this.electorates = electorates;
    this.executor = executor;
    this.timer = timer;
    this.timeoutMillis = timeoutMillis;
  }

  /** Returns whether this member and the followers of some endpoints are a majority now. */
  boolean isMajority(Predicate<Object> hasEndpoint) {
    List<Electorate> needed = electorates.get();
    for (Electorate electorate : needed) {
      int heard = electorate.isOwnIncluded() ? 1 : 0;
      for (PeerId other : electorate.others()) {
        heard += hasEndpoint.test(other.getEndpoint()) ? 1 : 0;
      }
      if (heard < electorate.majority()) {
        return false;
      }
    }
    return !needed.isEmpty();
  }

  /**
   * Calls back with a round that began after this call. Its term is the one that this member led
   * when a majority answered, or {@link #UNPROVEN}.
   */
  void join(Consumer<Round> done) {
    rounds.join(done);
  }

  private void run(Consumer<Round> done) {
    Round round = beginning.get();
    List<Electorate> asked = electorates.get();
    if (round.term() == UNPROVEN || asked.isEmpty()) {
      done.accept(FAILED);
      return;
    }
    Set<PeerId> others = new LinkedHashSet<>();
    asked.forEach(electorate -> others.addAll(electorate.others()));
    ScheduledFuture<?> overdue =
        timer.schedule(() -> done.accept(FAILED), timeoutMillis, TimeUnit.MILLISECONDS);
    Count count =
        new Count(
            round.term(),
            asked,
            others.size(),
            isProven -> {
              overdue.cancel(false);
              done.accept(isProven ? round : FAILED);
            });
    for (PeerId other : others) {
      ask(other, count);
    }
    if (count.isOwnIncluded) {
      count.answered(null, true);
    }
  }

  private void ask(PeerId other, Count count) {
    if (!sending.add(other)) {
      count.answered(other, false);
      return;
    }
    try {
      executor.execute(() -> send(other, count));
    } catch (RejectedExecutionException e) {
      sending.remove(other);
      count.answered(other, false); // the member stops
    }
  }

  private void send(PeerId other, Count count) {
    try {
      replicators.sendHeartbeat(other, new Answer(other, count));
    } catch (RuntimeException e) {
      LOG.warn("cannot send a heartbeat to {}", other, e);
      count.answered(other, false);
    } finally {
      sending.remove(other);
    }
  }

  /**
   * One follower's response. JRaft delivers it in two steps, so followers must not share an
   * instance.
   */
  private static final class Answer extends RpcResponseClosureAdapter<AppendEntriesResponse> {
    private final PeerId from;
    private final Count count;

    Answer(PeerId from, Count count) {
      this.from = from;
      this.count = count;
    }

    @Override
    public void run(Status status) {
      AppendEntriesResponse response = getResponse();
      count.answered(
          from,
          status.isOk()
              && response != null
              && response.getSuccess()
              && response.getTerm() == count.term);
    }
  }

  /** Counts the responses to one round. */
  private static final class Count {
    private final long term;
    private final Consumer<Boolean> done;
    private final List<Electorate> electorates;
    private final boolean isOwnIncluded;

    /** The number of responses from each electorate. */
    private final int[] heard;

    private int outstanding;

    Count(long term, List<Electorate> electorates, int others, Consumer<Boolean> done) {
      this.term = term;
      this.done = done;
      this.electorates = electorates;
      this.isOwnIncluded = electorates.stream().anyMatch(Electorate::isOwnIncluded);
      this.heard = new int[electorates.size()];
      this.outstanding = others + (isOwnIncluded ? 1 : 0);
    }

    /**
     * @param from null for the leader itself
     */
    void answered(@Nullable PeerId from, boolean isHeard) {
      boolean isProven = true;
      boolean isOver;
      synchronized (this) {
        outstanding--;
        for (int i = 0; i < heard.length; i++) {
          Electorate electorate = electorates.get(i);
          boolean counts =
              from == null ? electorate.isOwnIncluded() : electorate.others().contains(from);
          heard[i] += isHeard && counts ? 1 : 0;
          isProven &= heard[i] >= electorate.majority();
        }
        isOver = outstanding == 0;
      }
      if (isProven) {
        done.accept(true);
      } else if (isOver) {
        done.accept(false);
      }
    }
  }
}
