package io.leasehold.server.watch;

import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the events that one {@link WatchEventMatcher} finds for one watcher, in messages that
 * are ready to be sent. Used by one thread at a time; reads only the watcher's immutable fields.
 */
final class WatcherEvents {
  /** A message is closed at the end of the revision with which it reaches this size. */
  private static final int MESSAGE_BYTES = 128 * 1024;

  /** Events of whole revisions, for one message. */
  static final class Batch {
    final long firstRevision;
    final List<Event> events = new ArrayList<>(1);
    long lastRevision;
    long bytes;

    Batch(long revision) {
      this.firstRevision = revision;
      this.lastRevision = revision;
    }
  }

  final StreamWatcher watcher;
  private final long fromRevision;
  private final List<Batch> batches = new ArrayList<>(1);
  private long missedRevision;
  private long bytes;

  WatcherEvents(StreamWatcher watcher, long fromRevision) {
    this.watcher = watcher;
    this.fromRevision = fromRevision;
  }

  boolean wants(KeyEvent event) {
    return event.revision() >= fromRevision && watcher.spec.wants(event);
  }

  boolean isEmpty() {
    return batches.isEmpty() && missedRevision == 0;
  }

  /** Adds an event that is wanted. Revisions do not decrease. */
  void add(long revision, Event event) {
    Batch batch = batches.isEmpty() ? null : batches.get(batches.size() - 1);
    if (batch == null || (batch.lastRevision != revision && batch.bytes >= MESSAGE_BYTES)) {
      batch = new Batch(revision);
      batches.add(batch);
    }
    batch.events.add(event);
    batch.lastRevision = revision;
    batch.bytes += event.getSerializedSize();
    bytes += event.getSerializedSize();
  }

  long bytes() {
    return bytes;
  }

  /** Records an event that cannot be delivered from memory alone. */
  void miss(long revision) {
    if (missedRevision == 0) {
      missedRevision = revision;
    }
  }

  /** Returns the first revision that was missed, 0 for none. */
  long missedRevision() {
    return missedRevision;
  }

  List<Batch> batches() {
    return batches;
  }

  void clear() {
    batches.clear();
    bytes = 0;
    missedRevision = 0;
  }
}
