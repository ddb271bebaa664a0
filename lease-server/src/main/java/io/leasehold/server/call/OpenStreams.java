package io.leasehold.server.call;

import io.leasehold.raft.Replica;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks open client streams, and closes all of them on shutdown, or those that require a leader
 * after three election timeouts without one. Any thread.
 */
public final class OpenStreams {
  private static final int ELECTION_TIMEOUTS_WITHOUT_LEADER = 3;

  private final long leaderlessMillis;
  private final ScheduledExecutorService scheduler;
  private final Set<OpenStream> all = ConcurrentHashMap.newKeySet();
  private final Set<OpenStream> requiringLeader = ConcurrentHashMap.newKeySet();

  /** Counts changes between having and not having a leader. */
  private final AtomicLong leaderEpoch = new AtomicLong();

  private volatile boolean hasLeader;

  public OpenStreams(long electionTimeoutMillis, ScheduledExecutorService scheduler) {
    this.leaderlessMillis = electionTimeoutMillis * ELECTION_TIMEOUTS_WITHOUT_LEADER;
    this.scheduler = scheduler;
  }

  public void add(OpenStream stream, boolean requiresLeader) {
    all.add(stream);
    if (requiresLeader) {
      requiringLeader.add(stream);
    }
  }

  public void remove(OpenStream stream) {
    all.remove(stream);
    requiringLeader.remove(stream);
  }

  /** Returns how many streams are open. */
  public int size() {
    return all.size();
  }

  /** Call after each change of leadership. */
  public synchronized void leadershipChanged(Replica.Leadership leadership) {
    boolean hasLeaderNow = leadership.leader() != null;
    if (hasLeaderNow == hasLeader) {
      return;
    }
    hasLeader = hasLeaderNow;
    long epoch = leaderEpoch.incrementAndGet();
    if (!hasLeaderNow) {
      try {
        var unused =
            scheduler.schedule(() -> cutLeaderless(epoch), leaderlessMillis, TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException e) {
        // The member stops and cuts every stream anyway.
        cutAll(EtcdError.STOPPED);
      }
    }
  }

  /** Ends every stream. */
  public void cutAll(EtcdError why) {
    all.forEach(stream -> stream.cut(why));
  }

  private void cutLeaderless(long epoch) {
    if (leaderEpoch.get() == epoch) {
      requiringLeader.forEach(stream -> stream.cut(EtcdError.NO_LEADER));
    }
  }

  /** A stream that any thread can abort. */
  public interface OpenStream {
    void cut(EtcdError why);
  }
}
