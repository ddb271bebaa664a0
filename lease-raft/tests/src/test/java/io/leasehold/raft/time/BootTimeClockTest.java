package io.leasehold.raft.time;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.time.NanoClock;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class BootTimeClockTest {
  private static final Path UPTIME = Path.of("/proc/uptime");
  private static final int BOOT_TIME = 7;

  /** The kernel's own account of the same clock, which it gives in steps of 10 ms. */
  private static long uptimeNanos() throws IOException {
    String seconds = Files.readString(UPTIME).split(" ", 2)[0];
    return new BigDecimal(seconds).movePointRight(9).longValueExact();
  }

  private static void assertIsUptime(NanoClock clock) throws IOException {
    long before = uptimeNanos();
    long read = clock.nanoTime();
    long after = uptimeNanos();
    assertThat(read).isBetween(before, after + 10_000_000);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void countsTheTimeSinceTheMachineStartedSuspensionsIncluded() throws IOException {
    assertIsUptime(new BootTimeClock());
    assertThat(BootTimeClock.countsSuspension()).isTrue();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void readsTheSameClockThroughJna() throws IOException {
    assertIsUptime(new JnaClock(BOOT_TIME));
  }

  @Test
  void systemsOwnClockIsFoundAndAdvances() {
    NanoClock clock = new BootTimeClock();
    long first = clock.nanoTime();
    assertThat(BootTimeClock.countsSuspension()).isTrue();
    await().until(() -> clock.nanoTime() - first > 1_000_000);
  }
}
