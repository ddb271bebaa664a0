package io.leasehold.server.watch;

import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyEvent.Put;
import java.util.List;

/**
 * Holds the key events of one revision, as buffered for watchers.
 *
 * @param bytes approximate size in memory
 */
record RevisionEvents(long revision, List<KeyEvent> events, long bytes) {
  /** Objects and references around the bytes of an event, on a 64-bit JVM. */
  private static final int EVENT_OVERHEAD_BYTES = 160;

  static RevisionEvents of(long revision, List<KeyEvent> events) {
    long bytes = 0;
    for (KeyEvent event : events) {
      bytes += bytesOf(event);
    }
    return new RevisionEvents(revision, events, bytes);
  }

  /** Returns the approximate memory size of an event. */
  static long bytesOf(KeyEvent event) {
    long bytes = (long) EVENT_OVERHEAD_BYTES + event.key().length();
    if (event instanceof Put put) {
      bytes += put.keyValue().value().length();
    }
    return bytes;
  }
}
