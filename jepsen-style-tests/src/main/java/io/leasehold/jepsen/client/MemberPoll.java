package io.leasehold.jepsen.client;

import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.jepsen.history.Entry.MemberState;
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

  /** Every Nth round also makes the more expensive requests. */
  private static final int ROUNDS_PER_LEASE_COUNT = 8;

  private final MemberReading reading;
  private final Duration interval;
  private final Consumer<? super MemberState> sink;
  private final List<RepeatingTask> tasks = new ArrayList<>();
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
      tasks.add(new RepeatingTask("poll-" + member, round -> poll(member, round)));
    }
  }

  private void poll(String member, long round) throws InterruptedException {
    MemberState state = reading.of(member, round % ROUNDS_PER_LEASE_COUNT == 0);
    if (state != null) {
      if (state.leader()) {
        noteLeader(member, state.term());
      }
      sink.accept(state);
    }
    Thread.sleep(interval.toMillis());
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
    tasks.forEach(RepeatingTask::close);
  }
}
