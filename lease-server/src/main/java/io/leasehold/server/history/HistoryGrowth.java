package io.leasehold.server.history;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Estimates the disk bytes that key changes have added since startup, so that {@link
 * SpaceReclaimer} can choose how much history to keep.
 *
 * <p>The apply thread counts, any thread reads.
 */
public final class HistoryGrowth implements KeyListener {
  /** A key is stored in its current row, in its version and in the history of the revision. */
  private static final int ROWS_WITH_KEY = 3;

  /** A value is stored in the current row and in the version. */
  private static final int ROWS_WITH_VALUE = 2;

  /** The fixed-size fields of these rows. */
  private static final int OVERHEAD_BYTES = 64;

  private final AtomicLong bytes = new AtomicLong();

  /** Returns the sum so far. */
  long bytes() {
    return bytes.get();
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    long sum = 0;
    for (KeyEvent event : events) {
      sum += OVERHEAD_BYTES + (long) ROWS_WITH_KEY * event.key().length();
      if (event instanceof KeyEvent.Put put) {
        sum += (long) ROWS_WITH_VALUE * put.keyValue().value().length();
      }
    }
    bytes.addAndGet(sum);
  }

  /** Not counted: the keys are not named, and deletions are small. */
  @Override
  public void deletedAttached(long revision, long leaseId) {}

  @Override
  public void compacted(long revision) {}
}
