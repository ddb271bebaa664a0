package io.leasehold.raft.time;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a member's periodic checks together, so that an idle member wakes once for all of them. A
 * check must not block. After a pause of the process, missed beats are not made up for.
 */
public final class Pulse {
  private static final Logger LOG = LoggerFactory.getLogger(Pulse.class);
  private static final int BEAT_MILLIS_MAX = 250;

  private record Check(long beats, Runnable action) {}

  private final List<Check> checks = new CopyOnWriteArrayList<>();
  private final long beatMillis;
  private long beats;

  /**
   * Begins to beat, until the timer is shut down. A quarter of the election timeout is a whole
   * number of beats.
   */
  public Pulse(ScheduledExecutorService timer, int electionTimeoutMillis) {
    int quarter = Math.max(1, electionTimeoutMillis / 4);
    beatMillis = quarter / ((quarter + BEAT_MILLIS_MAX - 1) / BEAT_MILLIS_MAX);
    var unused =
        timer.scheduleWithFixedDelay(this::beat, beatMillis, beatMillis, TimeUnit.MILLISECONDS);
  }

  /**
   * Runs a check at the multiple of the beat that is nearest to a period. Any thread.
   *
   * @return ends the runs
   */
  public Runnable every(long periodMillis, Runnable action) {
    Check check = new Check(Math.max(1, Math.round((double) periodMillis / beatMillis)), action);
    checks.add(check);
    return () -> checks.remove(check);
  }

  private void beat() {
    beats++;
    for (Check check : checks) {
      try {
        if (beats % check.beats() == 0) {
          check.action().run();
        }
      } catch (RuntimeException e) {
        LOG.warn("a periodic check failed", e);
      }
    }
  }
}
