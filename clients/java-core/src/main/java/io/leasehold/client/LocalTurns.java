package io.leasehold.client;

import io.leasehold.client.internal.lock.WorkScope;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Orders the calls that want the same lock on one lease, since that lease can have only one key in
 * the lock's queue. Any thread.
 */
final class LocalTurns {
  private static final Logger LOG = LoggerFactory.getLogger(ReentrantLocks.class);

  private final Map<String, Turn> turns = new ConcurrentHashMap<>();

  /** Admits one call at a time to a lock, in the order of their arrival. */
  final class Turn {
    private final String name;
    private final Semaphore permit = new Semaphore(1, true);

    /** Changes only within the map's atomic updates. */
    private int calls;

    /** The hold of the latest call that got the lock. */
    volatile @Nullable Hold holder;

    private Turn(String name) {
      this.name = name;
    }

    /** Returns whether the turn has come in time. Otherwise the caller has left the queue. */
    boolean await(long nanos) throws InterruptedException {
      boolean hasCome = false;
      try {
        WorkScope.Step<Boolean, InterruptedException> attempt =
            () -> permit.tryAcquire(nanos, TimeUnit.NANOSECONDS);
        hasCome = nanos == 0 ? attempt.run() : WorkScope.await(attempt);
        return hasCome;
      } finally {
        if (!hasCome) {
          leaveQueue();
        }
      }
    }

    /** Passes the turn to the next call. */
    void end() {
      permit.release();
      leaveQueue();
    }

    private void leaveQueue() {
      turns.computeIfPresent(name, (same, turn) -> --calls == 0 ? null : turn);
    }

    boolean isHeldSafely() {
      Hold hold = holder;
      return hold != null && hold.held().state() == LeaseState.ALIVE;
    }

    /** Warns if a stage keeps the lock, since that stage may be what waits for it. */
    void warnOfStage() {
      Hold hold = holder;
      if (hold != null && hold.hasHadStage() && hold.isHeld()) {
        LOG.warn(
            "a call has waited long for lock {}, which this process keeps until a future completes. If that future needs the call, both wait for ever",
            name);
      }
    }
  }

  /** Joins the queue of a name. The caller must go on with {@link Turn#await}. */
  Turn join(String name) {
    return turns.compute(
        name,
        (same, known) -> {
          Turn turn = known == null ? new Turn(name) : known;
          turn.calls++;
          return turn;
        });
  }

  /** Returns how many names are held or awaited. */
  int size() {
    return turns.size();
  }
}
