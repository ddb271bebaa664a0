package io.leasehold.server.watch;

import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.MemoryPlan;

/**
 * Estimates and limits the memory of this member's watchers and their streams.
 *
 * <p>A watcher with a start revision may use a reserve, because it may resume an earlier watch or
 * wait for a lock. Any thread.
 */
public final class WatcherMemory {
  private static final int WATCHER_BYTES = 560;
  private static final int STREAM_BYTES = MemoryPlan.CALL_BYTES + 1024;

  /** A new stream needs room for a watcher with a long key too, or it would only be kept open. */
  private static final int FIRST_WATCHER_BYTES = 2 * WATCHER_BYTES;

  private final BytePool pool;
  private final long newWatcherBytesMax;

  WatcherMemory(long bytesMax, long reserveBytes) {
    this.pool = new BytePool(bytesMax + reserveBytes);
    this.newWatcherBytesMax = bytesMax;
  }

  /** A stream may use the reserve, since only its first request shows whether it resumes. */
  boolean hasRoomForStream() {
    return pool.taken() + STREAM_BYTES + FIRST_WATCHER_BYTES <= pool.bytesMax();
  }

  void streamOpened() {
    pool.take(STREAM_BYTES);
  }

  void streamClosed() {
    pool.release(STREAM_BYTES);
  }

  boolean hasRoomFor(WatchSpec watcher) {
    long bytesMax = watcher.startRevision() > 0 ? pool.bytesMax() : newWatcherBytesMax;
    return pool.taken() + bytesOf(watcher) <= bytesMax;
  }

  void added(WatchSpec watcher) {
    pool.take(bytesOf(watcher));
  }

  void removed(WatchSpec watcher) {
    pool.release(bytesOf(watcher));
  }

  private static long bytesOf(WatchSpec watcher) {
    ByteArray end = watcher.range().end();
    return (long) WATCHER_BYTES
        + watcher.range().first().length()
        + (end == null ? 0 : end.length());
  }

  public long taken() {
    return pool.taken();
  }
}
