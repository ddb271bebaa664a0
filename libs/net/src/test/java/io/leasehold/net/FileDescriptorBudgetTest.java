package io.leasehold.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class FileDescriptorBudgetTest {
  private final AtomicLong nowNanos = new AtomicLong();
  private final AtomicLong open = new AtomicLong(100);

  private FileDescriptorBudget files(long max) {
    return new FileDescriptorBudget(nowNanos::get, open::get, max);
  }

  private int accepted(FileDescriptorBudget files) {
    for (int count = 0; ; count++) {
      open.incrementAndGet();
      if (!files.mayKeepOneMore()) {
        open.decrementAndGet();
        return count;
      }
    }
  }

  @Test
  void clientsGetWhatStorageDoesNotNeed() {
    assertThat(accepted(files(1024))).isEqualTo(1024 - FileDescriptorBudget.RESERVED - 100);
  }

  @Test
  void clientsGetHalfOfASmallLimit() {
    assertThat(accepted(files(400))).isEqualTo(200 - 100);
  }

  @Test
  void closedFilesAreAvailableAgain() {
    FileDescriptorBudget files = files(1024);
    accepted(files);
    open.addAndGet(-50);
    nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(accepted(files)).isEqualTo(50);
  }

  @Test
  void filesOpenedByStorageAreCounted() {
    FileDescriptorBudget files = files(1024);
    accepted(files);
    open.addAndGet(-50);
    open.addAndGet(60);
    nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
    assertThat(accepted(files)).isZero();
  }
}
