package io.leasehold.client.internal.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lease clock across simulated machine suspensions. */
final class SystemMonotonicClockTest {
  private static final long MILLI = 1_000_000L;

  /** What the uptime rounds away, twice, and what two readings may be apart. */
  private static final long ALLOWED_NANOS = 30 * MILLI;

  @TempDir Path directory;

  private long awakeNanos = 77_777_777L;
  private long suspendedNanos;
  private long wallShiftNanos = 1_700_000_000_000L * MILLI;
  private long uptimeStepNanos = Uptime.STEP_NANOS;

  private long uptime() {
    long nanos = awakeNanos + suspendedNanos;
    return nanos - nanos % uptimeStepNanos;
  }

  private SystemMonotonicClock clock() {
    return new SystemMonotonicClock(
        () -> awakeNanos,
        () -> (awakeNanos + suspendedNanos + wallShiftNanos) / MILLI,
        this::uptime);
  }

  /** Lets time pass in steps that fit no step of a clock. */
  private void run(SystemMonotonicClock clock, Duration time) {
    long endNanos = awakeNanos + time.toNanos();
    while (awakeNanos < endNanos) {
      awakeNanos += 3_777_777L;
      long unused = clock.nanoTime();
    }
  }

  @Test
  void clockEqualsNanoTimeWithoutASuspension() {
    SystemMonotonicClock clock = clock();
    for (int i = 0; i < 10_000; i++) {
      awakeNanos += 3_777_777L;
      // As a server of time corrects the wall clock.
      wallShiftNanos += i % 1000 == 0 ? 20 * MILLI : 100;
      assertThat(clock.nanoTime()).isEqualTo(awakeNanos);
    }
  }

  @Test
  void theFirstReadingAfterASuspensionCountsIt() {
    SystemMonotonicClock clock = clock();
    long expected = 0;
    List<Duration> times =
        List.of(Duration.ofSeconds(5), Duration.ofHours(8), Duration.ofMillis(100));
    for (Duration time : times) {
      run(clock, Duration.ofSeconds(1));
      suspendedNanos += time.toNanos();
      long counted = clock.nanoTime() - awakeNanos - expected;
      assertThat(counted).isBetween(time.toNanos(), time.toNanos() + ALLOWED_NANOS);
      expected += counted;
      run(clock, Duration.ofSeconds(1));
      assertThat(clock.nanoTime() - awakeNanos).as("it is counted once").isEqualTo(expected);
    }
  }

  @Test
  void wallClockSetBackHidesASuspensionOnlyUntilTheNextCheck() {
    SystemMonotonicClock clock = clock();
    suspendedNanos += Duration.ofSeconds(5).toNanos();
    wallShiftNanos -= Duration.ofSeconds(5).toNanos();
    awakeNanos += SystemMonotonicClock.LOOK_NANOS;
    assertThat(clock.nanoTime() - awakeNanos).isGreaterThanOrEqualTo(suspendedNanos);
  }

  @Test
  void unknownOrConstantUptimeIsIgnored() {
    for (long text : new long[] {Uptime.UNKNOWN, 0, 5 * MILLI * 1000}) {
      SystemMonotonicClock clock =
          new SystemMonotonicClock(() -> awakeNanos, () -> wallShiftNanos / MILLI, () -> text);
      for (int i = 0; i < 1000; i++) {
        awakeNanos += 3_777_777L;
        assertThat(clock.nanoTime()).isEqualTo(awakeNanos);
      }
    }
  }

  /** It must not run ahead again and again: no lease would be held. */
  @Test
  void uptimeWithSecondResolutionIsAbandoned() {
    uptimeStepNanos = 1000 * MILLI;
    SystemMonotonicClock clock = clock();
    run(clock, Duration.ofSeconds(10));
    long ahead = clock.nanoTime() - awakeNanos;
    assertThat(ahead).isBetween(0L, 1000 * MILLI + ALLOWED_NANOS);
    run(clock, Duration.ofSeconds(10));
    assertThat(clock.nanoTime() - awakeNanos).isEqualTo(ahead);
  }

  @Test
  void theClockDoesNotGoBackWhenTheUptimeIsGone() {
    boolean[] isGone = {false};
    SystemMonotonicClock clock =
        new SystemMonotonicClock(
            () -> awakeNanos,
            () -> (awakeNanos + suspendedNanos) / MILLI,
            () -> isGone[0] ? Uptime.UNKNOWN : uptime());
    suspendedNanos += Duration.ofSeconds(5).toNanos();
    long before = clock.nanoTime();
    isGone[0] = true;
    awakeNanos += SystemMonotonicClock.LOOK_NANOS;
    assertThat(clock.nanoTime()).isEqualTo(before + SystemMonotonicClock.LOOK_NANOS);
  }

  @Test
  void theUptimeIsReadAgainEachTime() throws Exception {
    Path file = Files.writeString(directory.resolve("uptime"), "435.03 260.71\n");
    Uptime uptime = Uptime.of(file);
    assertThat(uptime.nanos()).isEqualTo(435_030 * MILLI);
    Files.writeString(file, "1000000.99 1.00\n");
    assertThat(uptime.nanos()).isEqualTo(1_000_000_990 * MILLI);
    for (String text : List.of("", "435", "435.0 1", "435.030 1", "up 435.03", "4.3.50 1")) {
      Files.writeString(file, text);
      assertThat(uptime.nanos()).as(text).isEqualTo(Uptime.UNKNOWN);
    }
    assertThat(Uptime.of(directory.resolve("none")).nanos()).isEqualTo(Uptime.UNKNOWN);
  }
}
