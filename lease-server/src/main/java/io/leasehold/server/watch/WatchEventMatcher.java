package io.leasehold.server.watch;

import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Matches key changes against many watchers in one pass, and collects the events for each. A
 * message is made once for each event that any watcher wants, and shared. Used by one thread at a
 * time.
 *
 * <p>A pass ends at the end of the revision that brings it to one of its bounds, so that it costs a
 * bounded time and memory; only a revision that is larger by itself exceeds them.
 */
final class WatchEventMatcher {
  /** Maximum events scanned: a few milliseconds of work. */
  static final int EVENTS_MAX = 4096;

  /** Maximum matching events, counted for each watcher. */
  private static final int MATCHES_MAX = 20_000;

  /** Maximum bytes of the messages built. */
  private static final long BYTES_MAX = MemoryPlan.CURRENT.watchBatchBytes();

  /** The most that one watcher may collect: one deletion can have more than the heap holds. */
  static final long PREVIOUS_BYTES_MAX = MemoryPlan.CURRENT.singleAnswerBytes();

  /** Beyond this, previous values are read for one range only. Other watchers need another pass. */
  private static final long ALL_RANGES_BYTES_MAX = PREVIOUS_BYTES_MAX / 4;

  private final RangeIndex<WatcherEvents> index;
  private final @Nullable KeyView view;
  private final long compactedRevision;
  private final List<WatcherEvents> touched = new ArrayList<>();
  private int events;
  private int matches;
  private long bytes;
  private long throughRevision;
  private long currentRevision;
  private @Nullable KeyBounds onlyRange;
  private @Nullable Event message;
  private @Nullable Event messageWithPrevious;

  /**
   * @param view source of previous key values; without it, watchers that want them are marked as
   *     having missed an event
   */
  WatchEventMatcher(RangeIndex<WatcherEvents> index, @Nullable KeyView view) {
    this.index = index;
    this.view = view;
    this.compactedRevision = view == null ? 0 : view.compactedRevision();
  }

  /** Scans changes up to the limits. */
  void over(List<RevisionEvents> changes) {
    for (RevisionEvents change : changes) {
      if (isFull()) {
        return;
      }
      change.events().forEach(this::event);
      throughRevision = change.revision();
    }
  }

  /** Scans history up to the limits. */
  void over(KeyView history, long first, long last) {
    throughRevision = last;
    history.forEachEvent(
        first,
        last,
        event -> {
          if (isFull() && event.revision() != currentRevision) {
            throughRevision = event.revision() - 1;
            return false;
          }
          currentRevision = event.revision();
          event(event);
          return true;
        });
  }

  /** Returns the last fully scanned revision. */
  long throughRevision() {
    return throughRevision;
  }

  /** Returns the watchers for which something was found. */
  List<WatcherEvents> touched() {
    return touched;
  }

  private boolean isFull() {
    return events >= EVENTS_MAX || matches >= MATCHES_MAX || bytes >= BYTES_MAX;
  }

  private void event(KeyEvent event) {
    events++;
    message = null;
    messageWithPrevious = null;
    index.forEachAt(event.key(), collector -> match(collector, event));
  }

  private void match(WatcherEvents collector, KeyEvent event) {
    if (!collector.wants(event)) {
      return;
    }
    if (collector.isEmpty()) {
      touched.add(collector);
    }
    matches++;
    if (!collector.watcher.spec.wantsPrevious()) {
      Event made = message;
      if (made == null) {
        made = count(EventMessages.of(event, null));
        message = made;
      }
      collector.add(event.revision(), made);
    } else if (view == null || !hasRoomForPrevious(collector)) {
      collector.miss(event.revision());
    } else {
      Event made = messageWithPrevious;
      if (made == null) {
        made = count(EventMessages.of(event, previous(view, event)));
        messageWithPrevious = made;
      }
      collector.add(event.revision(), made);
    }
  }

  private boolean hasRoomForPrevious(WatcherEvents collector) {
    if (bytes <= ALL_RANGES_BYTES_MAX) {
      return true;
    }
    KeyBounds range = collector.watcher.spec.range();
    if (onlyRange == null) {
      onlyRange = range;
    }
    return range.equals(onlyRange) && collector.bytes() <= PREVIOUS_BYTES_MAX;
  }

  private Event count(Event made) {
    bytes += made.getSerializedSize();
    return made;
  }

  private @Nullable VersionedKeyValue previous(KeyView keys, KeyEvent event) {
    boolean isCreation = event instanceof KeyEvent.Put put && put.keyValue().version() == 1;
    long before = event.revision() - 1;
    return isCreation || before < compactedRevision ? null : keys.get(event.key(), before);
  }
}
