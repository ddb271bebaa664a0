package io.leasehold.raft.leaderlease;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coalesces concurrent requests for a heartbeat round or read index into one round, which begins
 * after the last of them.
 *
 * <p>Any thread; callbacks run on the thread that completes the round.
 *
 * @param <T> the result of a round
 */
public final class CoalescedRounds<T> {
  /** Runs one round and completes with its result. Must complete at least once. */
  @FunctionalInterface
  public interface Round<T> {
    void run(Consumer<T> done);
  }

  private static final Logger LOG = LoggerFactory.getLogger(CoalescedRounds.class);

  private final Round<T> round;
  private final T failed;
  private final Object lock = new Object();
  private List<Consumer<T>> waiting = new ArrayList<>();
  private boolean running;

  /**
   * @param failed the result of a round that cannot begin
   */
  public CoalescedRounds(Round<T> round, T failed) {
    this.round = round;
    this.failed = failed;
  }

  /** Calls back with the result of a round that begins after this call. */
  public void join(Consumer<T> done) {
    synchronized (lock) {
      waiting.add(done);
      if (running) {
        return;
      }
      running = true;
    }
    begin();
  }

  private void begin() {
    List<Consumer<T>> joined;
    synchronized (lock) {
      if (waiting.isEmpty()) {
        running = false;
        return;
      }
      joined = waiting;
      waiting = new ArrayList<>();
    }
    AtomicBoolean ended = new AtomicBoolean();
    Consumer<T> done =
        result -> {
          if (ended.compareAndSet(false, true)) {
            end(joined, result);
          }
        };
    try {
      round.run(done);
    } catch (RuntimeException e) {
      // A round that cannot start counts as failed, so its callers do not wait forever.
      LOG.warn("cannot start a round of heartbeats", e);
      done.accept(failed);
    }
  }

  private void end(List<Consumer<T>> joined, T result) {
    // The next round first: it need not wait for this one's callers.
    begin();
    for (Consumer<T> done : joined) {
      try {
        done.accept(result);
      } catch (RuntimeException e) {
        LOG.error("a callback failed after a round of heartbeats", e);
      }
    }
  }
}
