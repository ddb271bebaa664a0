package io.leasehold.jepsen.client;

import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.history.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Polls each member's status on its own thread, so an unresponsive member delays no other. Counts
 * leader changes from the terms.
 *
 * <p>All these threads call the sink.
 */
public final class MemberPoll implements AutoCloseable {
  private static final long END_MILLIS_MAX = 5000;

  /** Every Nth round also makes the more expensive requests. */
  private static final int ROUNDS_PER_LEASE_COUNT = 8;

  private final MemberReading reading;
  private final Duration interval;
  private final Consumer<? super MemberState> sink;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicInteger leaderChanges = new AtomicInteger();
  private final Object lock = new Object();
  private long lastLedTerm;
  private String lastLeader = "";

  /** Requests only what every etcd-compatible server reports in the same way. */
  public MemberPoll(
      FaultCluster cluster, Duration interval, RunClock clock, Consumer<? super MemberState> sink) {
    this(cluster, MemberReading.plain(cluster, clock), interval, sink);
  }

  public MemberPoll(
      FaultCluster cluster,
      MemberReading reading,
      Duration interval,
      Consumer<? super MemberState> sink) {
    this.reading = reading;
    this.interval = interval;
    this.sink = sink;
    for (String member : cluster.members()) {
      Thread thread = new Thread(() -> poll(member), "poll-" + member);
      thread.setDaemon(true);
      threads.add(thread);
      thread.start();
    }
  }

  private void poll(String member) {
    try {
      for (long round = 0; true; round++) {
        MemberState state = reading.of(member, round % ROUNDS_PER_LEASE_COUNT == 0);
        if (state != null) {
          if (state.leader()) {
            noteLeader(member, state.term());
          }
          sink.accept(state);
        }
        Thread.sleep(interval.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void noteLeader(String member, long term) {
    synchronized (lock) {
      if (term > lastLedTerm) {
        if (!lastLeader.isEmpty() && !lastLeader.equals(member)) {
          leaderChanges.incrementAndGet();
        }
        lastLedTerm = term;
        lastLeader = member;
      }
    }
  }

  /** Returns the number of leader changes. Leaderships shorter than a polling round are missed. */
  public int leaderChanges() {
    return leaderChanges.get();
  }

  /** Returns the last leader and its term for display; empty before the first leader. */
  public String leader() {
    synchronized (lock) {
      return lastLeader.isEmpty() ? "" : lastLeader + " (term " + lastLedTerm + ")";
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(END_MILLIS_MAX);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
