package io.leasehold.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Tests a lease timer whose thread sleeps through a machine suspension. */
final class LeaseAlarmTest {
  private record Sleep(long untilNanos, FutureTask<Void> task) {}

  /** Its timers run when a test says so, whatever the clock does. */
  private static final class Sleeper implements Owner {
    final Deque<Sleep> sleeps = new ArrayDeque<>();

    @Override
    public void close() {}

    @Override
    public Future<?> executeAt(long nanos, Runnable task) {
      FutureTask<Void> future = new FutureTask<>(task, null);
      sleeps.add(new Sleep(nanos, future));
      return future;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }
  }

  private final Sleeper owner = new Sleeper();
  private long nowNanos = 1000;
  private int woken;
  private final LeaseAlarm alarm = new LeaseAlarm(owner, () -> nowNanos, () -> woken++);

  /** Ends the sleep of now; returns how long it was to last. */
  private long sleepOut() {
    Sleep sleep = owner.sleeps.remove();
    long nanos = sleep.untilNanos - nowNanos;
    nowNanos = Math.max(nowNanos, sleep.untilNanos);
    sleep.task.run();
    return nanos;
  }

  @Test
  void alarmFiresOnTimeAndSleepsInBoundedSteps() {
    alarm.setAt(nowNanos + Duration.ofSeconds(1).toNanos());
    for (int i = 0; i < 4; i++) {
      assertThat(woken).isZero();
      assertThat(sleepOut()).isEqualTo(LeaseAlarm.SLEEP_MAX_NANOS);
    }
    assertThat(woken).isEqualTo(1);
    assertThat(owner.sleeps).isEmpty();
  }

  @Test
  void alarmFiresAtTheNextCheckAfterASuspension() {
    alarm.setAt(nowNanos + Duration.ofHours(1).toNanos());
    nowNanos += Duration.ofHours(8).toNanos();
    long unused = sleepOut();
    assertThat(woken).isEqualTo(1);
  }

  @Test
  void reschedulingCancelsTheEarlierAlarm() {
    alarm.setAt(nowNanos + 5);
    alarm.setAt(nowNanos + 10);
    assertThat(owner.sleeps.remove().task.isCancelled()).isTrue();
    assertThat(sleepOut()).isEqualTo(10);
    assertThat(woken).isEqualTo(1);
  }
}
