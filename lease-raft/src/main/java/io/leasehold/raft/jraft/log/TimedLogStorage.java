package io.leasehold.raft.jraft.log;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.leasehold.raft.directory.DataDirectory;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Measures the latency of Raft log writes to disk, for which every change waits. */
public final class TimedLogStorage extends RaftLogStorage {
  /** The weight of the newest write in the moving average. */
  private static final double WEIGHT = 1.0 / 16;

  private final DiskWrite write;
  private final LongConsumer written;
  private volatile double averageNanos;

  public TimedLogStorage(
      DataDirectory directory,
      RaftOptions options,
      StorageFault fault,
      DiskWrite write,
      LongConsumer written) {
    super(directory, options, fault);

    this.write = write;
    this.written = written;
  }

  /** Returns the moving average; 0 before the first write. Any thread. */
  public long averageMicros() {
    return Math.round(averageNanos / 1000);
  }

  /** On JRaft's disk thread. */
  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
  public int appendEntries(@Nullable List<LogEntry> entries) {
    int appended = write.run(() -> super.appendEntries(entries));
    long tookNanos = write.lastNanos();
    written.accept(tookNanos);
    averageNanos =
        averageNanos == 0 ? tookNanos : averageNanos + (tookNanos - averageNanos) * WEIGHT;
    return appended;
  }

  @Override
  public boolean truncatePrefix(long firstIndexKept) {
    if (firstIndexKept == getFirstLogIndex()) {
      return true; // JRaft repeats the last cut before each new one
    }
    return write.run(() -> super.truncatePrefix(firstIndexKept));
  }

  @Override
  public boolean truncateSuffix(long lastIndexKept) {
    return write.run(() -> super.truncateSuffix(lastIndexKept));
  }
}
