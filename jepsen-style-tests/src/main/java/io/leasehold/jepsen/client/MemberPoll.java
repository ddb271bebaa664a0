package io.leasehold.jepsen.client;

import io.leasehold.jepsen.trace.Entry.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Polls each member's status on its own thread, so an unresponsive member delays no other. Counts
 * leader changes from the terms.
 *
 * <p>All these threads call the sink.
 */
public final class MemberPoll implements AutoCloseable {

  /** Reads the state of the member at an address; null if there is none. */
  public interface Source {
    @Nullable MemberState read(String address, long round);
  }

  private final Source source;
  private final Duration interval;
  private final Consumer<? super MemberState> sink;
  private final List<RepeatingTask> tasks = new ArrayList<>();
  private final AtomicInteger leaderChanges = new AtomicInteger();
  private final Object lock = new Object();
  private long lastLedTerm;
  private String lastLeader = "";

  public MemberPoll(
      List<String> addresses,
      Source source,
      Duration interval,
      Consumer<? super MemberState> sink) {
    this.source = source;
    this.interval = interval;
    this.sink = sink;
    for (String member : addresses) {
      tasks.add(new RepeatingTask("poll-" + member, round -> poll(member, round)));
    }
  }

  private void poll(String member, long round) throws InterruptedException {
    MemberState state = source.read(member, round);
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
