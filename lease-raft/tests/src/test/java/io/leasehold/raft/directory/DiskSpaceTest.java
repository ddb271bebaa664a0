package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DiskSpaceTest {
  private static final long MIB = 1 << 20;

  /** Low below 20 MiB, short below 5, needed are 1.25; the reserve has 2. */
  private static final long TOTAL = 100 * MIB;

  @TempDir Path root;
  private final FakeDisk disk = new FakeDisk();
  private final FakeDisk other = new FakeDisk();
  private Path reserve;
  private DiskSpace space;

  @BeforeEach
  void open() {
    reserve = root.resolve("reserve");
    space = new DiskSpace(root, List.of(other, disk));
  }

  @Test
  void diskWithRoomNeedsNoReserve() {
    disk.free = 50 * MIB;
    space.check();
    assertThat(space.freeBytes()).isEqualTo(50 * MIB);
    assertThat(space.isShort()).isFalse();
    assertThat(reserve).doesNotExist();
  }

  @Test
  void reserveIsKeptWhenSpaceIsLowAndGivenUpWhenThereIsNone() throws IOException {
    disk.free = 15 * MIB;
    space.check();
    assertThat(Files.size(reserve)).isEqualTo(2 * MIB);
    assertThat(space.isShort()).isFalse();
    disk.free = 4 * MIB;
    space.check();
    assertThat(space.isShort()).isTrue();
    assertThat(reserve).exists();
    disk.free = MIB;
    space.check();
    assertThat(reserve).doesNotExist();
    disk.free = 60 * MIB;
    space.check();
    assertThat(space.isShort()).isFalse();
  }

  @Test
  void largeDisksUseAnAbsoluteThresholdNotAPercentage() {
    disk.total = 1000L << 30;
    other.total = 1000L << 30;
    other.free = 1000L << 30;
    disk.free = 3L << 30;
    space.check();
    assertThat(space.isShort()).isFalse();
    assertThat(reserve).doesNotExist();
    disk.free = 255 * MIB;
    space.check();
    assertThat(space.isShort()).isTrue();
  }

  @Test
  void memberWithoutRoomStartsOnceThereIsSome() throws Exception {
    disk.free = MIB / 2;
    ScheduledThreadPoolExecutor timer = new FastTimer();
    try {
      CompletableFuture<Void> waiting =
          CompletableFuture.runAsync(
              () -> {
                try {
                  space.awaitSpace(timer);
                } catch (InterruptedException e) {
                  throw new IllegalStateException(e);
                }
              });
      disk.awaitLooks(3);
      assertThat(waiting).isNotDone();
      disk.free = 10 * MIB;
      waiting.get(30, TimeUnit.SECONDS);
    } finally {
      timer.shutdownNow();
    }
  }

  @Test
  void spaceOfADirectoryIsThatOfItsDisk() {
    DiskSpace real = DiskSpace.of(root, List.of(root, root.resolve("raft").resolve("log")));
    real.check();
    assertThat(real.freeBytes()).isPositive().isLessThan(Long.MAX_VALUE);
  }

  /** Repeats tasks a hundred times as often as requested. */
  private static final class FastTimer extends ScheduledThreadPoolExecutor {
    FastTimer() {
      super(1);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable task, long first, long delay, TimeUnit unit) {
      return super.scheduleWithFixedDelay(
          task, unit.toNanos(first) / 100, unit.toNanos(delay) / 100, TimeUnit.NANOSECONDS);
    }
  }

  private static final class FakeDisk implements DiskSpace.Disk {
    private volatile long free = TOTAL;
    private volatile long total = TOTAL;
    private int looks;

    @Override
    public synchronized long usableBytes() {
      looks++;
      notifyAll();
      return free;
    }

    @Override
    public long totalBytes() {
      return total;
    }

    synchronized void awaitLooks(int count) throws InterruptedException {
      while (looks < count) {
        wait();
      }
    }
  }
}
