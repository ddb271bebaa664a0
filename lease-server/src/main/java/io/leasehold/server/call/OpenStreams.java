package io.leasehold.server.call;

import io.leasehold.raft.Leadership;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Tracks open client streams, and closes all of them on shutdown, or those that require a leader
 * after three election timeouts without one. Any thread.
 *
 * <p>etcd's Go client never reopens a stream that has ended with "no leader". So a new stream gets
 * that answer only after one election timeout without a leader, which a planned restart never
 * takes.
 */
public final class OpenStreams {
  private static final int ELECTION_TIMEOUTS_WITHOUT_LEADER = 3;

  /** How long a member that starts may take to find the leader; etcd is not listening meanwhile. */
  private static final int ELECTION_TIMEOUTS_AT_START = 10;

  private final long electionMillis;
  private final ScheduledExecutorService scheduler;
  private final Set<OpenStream> all = ConcurrentHashMap.newKeySet();
  private final Set<OpenStream> requiringLeader = ConcurrentHashMap.newKeySet();

  /** Counts changes between having and not having a leader. */
  private final AtomicLong leaderEpoch = new AtomicLong();

  /** The streams that require a leader and were opened while there was none. */
  private final Set<OpenStream> awaitingLeader = ConcurrentHashMap.newKeySet();

  private volatile boolean hasLeader;
  private volatile @Nullable EtcdError refusal = EtcdError.BEHIND;

  public OpenStreams(long electionTimeoutMillis, ScheduledExecutorService scheduler) {
    this.electionMillis = electionTimeoutMillis;
    this.scheduler = scheduler;
  }

  public void add(OpenStream stream, boolean requiresLeader) {
    all.add(stream);
    if (requiresLeader) {
      requiringLeader.add(stream);
      if (!hasLeader) {
        awaitingLeader.add(stream);
      }
    }
  }

  public void remove(OpenStream stream) {
    all.remove(stream);
    requiringLeader.remove(stream);
    awaitingLeader.remove(stream);
  }

  /** Returns how many streams are open. */
  public int size() {
    return all.size();
  }

  /** Returns why a new stream that requires a leader is refused; null if it may wait for one. */
  @Nullable EtcdError refusalWithoutLeader() {
    return refusal;
  }

  /** Call at the start, and after each change of leadership. */
  public synchronized void leadershipChanged(Leadership leadership) {
    boolean hasLeaderNow = leadership.leader() != null;
    boolean isFirst = leaderEpoch.get() == 0;
    if (hasLeaderNow == hasLeader && !isFirst) {
      return;
    }
    hasLeader = hasLeaderNow;
    long epoch = leaderEpoch.incrementAndGet();
    if (hasLeaderNow) {
      refusal = null;
      awaitingLeader.clear();
    } else if (isFirst) {
      cutIfLeaderless(epoch, ELECTION_TIMEOUTS_AT_START, requiringLeader);
    } else {
      cutIfLeaderless(epoch, 1, awaitingLeader);
      cutIfLeaderless(epoch, ELECTION_TIMEOUTS_WITHOUT_LEADER, requiringLeader);
    }
  }

  private void cutIfLeaderless(long epoch, int electionTimeouts, Set<OpenStream> streams) {
    Runnable cut =
        () -> {
          if (beginsToRefuse(epoch)) {
            streams.forEach(stream -> stream.cut(EtcdError.NO_LEADER));
          }
        };
    try {
      var unused =
          scheduler.schedule(cut, electionTimeouts * electionMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The member stops and cuts every stream anyway.
      cutAll(EtcdError.STOPPED);
    }
  }

  private synchronized boolean beginsToRefuse(long epoch) {
    boolean isLeaderless = leaderEpoch.get() == epoch;
    if (isLeaderless) {
      refusal = EtcdError.NO_LEADER;
    }
    return isLeaderless;
  }

  /** Ends every stream. */
  public void cutAll(EtcdError why) {
    all.forEach(stream -> stream.cut(why));
  }

  /** Ends every stream that needs this member to apply the log. */
  void cutAllButRenewals(EtcdError why) {
    all.stream().filter(stream -> !stream.carriesRenewals()).forEach(stream -> stream.cut(why));
  }

  /** A stream that any thread can abort. */
  public interface OpenStream {
    void cut(EtcdError why);

    default boolean carriesRenewals() {
      return false;
    }
  }
}
