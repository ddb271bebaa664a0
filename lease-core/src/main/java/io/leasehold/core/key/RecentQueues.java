package io.leasehold.core.key;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads by age with which waiters of etcd's lock recipe find their predecessor, without
 * a scan over the rows of former holders.
 *
 * <p>It keeps the keys of recently read ranges as of one revision. A reader applies the changes
 * since then from its own view's history, so each answer equals that of a scan. Any thread.
 */
public final class RecentQueues {
  private static final int QUEUES_MAX = 32;

  /** Several hundred waiters. Longer queues are scanned. */
  private static final long QUEUE_BYTES_MAX = 256 << 10;

  /** Beyond so many changes of any keys, a scan is cheaper. */
  private static final int CHANGES_MAX = 32;

  /** Is never changed. */
  private record Queue(long revision, SortedMap<ByteArray, VersionedKeyValue> keys) {}

  /** The least recently used first. Guarded by this. */
  private final Map<KeyBounds, Queue> queues = new LinkedHashMap<>(16, 0.75f, true);

  /** Returns the view from which to answer a query. */
  public RangeView viewFor(KeyView view, RangeQuery query) {
    boolean isOfWaiter =
        query.sortTarget() == RangeQuery.SortTarget.CREATE
            && query.limit() == 1
            && query.revision() <= 0
            && !query.keysOnly();
    return isOfWaiter ? new Reader(view) : view;
  }

  private synchronized @Nullable Queue known(KeyBounds range) {
    return queues.get(range);
  }

  private synchronized void remember(KeyBounds range, Queue queue) {
    queues.merge(range, queue, (one, other) -> one.revision() > other.revision() ? one : other);
    if (queues.size() > QUEUES_MAX) {
      queues.remove(queues.keySet().iterator().next());
    }
  }

  private final class Reader implements RangeView {
    private final KeyView view;
    private int changes;
    private long bytes;

    Reader(KeyView view) {
      this.view = view;
    }

    @Override
    public void forEach(
        KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
      ByteArray end = range.end();
      bytes = range.first().length() + (end == null ? 0L : end.length());
      SortedMap<ByteArray, VersionedKeyValue> keys = updated(range, revision);
      if (keys == null) {
        keys = scan(range, revision, visitor);
      } else {
        keys.values().forEach(one -> bytes += AnswerBudget.sizeOf(one));
        boolean unused = keys.values().stream().allMatch(visitor::visit);
      }
      if (bytes <= QUEUE_BYTES_MAX) {
        remember(range, new Queue(revision, keys));
      }
    }

    private @Nullable SortedMap<ByteArray, VersionedKeyValue> updated(
        KeyBounds range, long revision) {
      Queue known = known(range);
      if (known == null
          || known.revision() > revision
          || known.revision() < Math.max(view.compactedRevision(), revision - CHANGES_MAX)) {
        return null;
      } else if (known.revision() == revision) {
        return known.keys();
      }
      SortedMap<ByteArray, VersionedKeyValue> keys = new TreeMap<>(known.keys());
      view.forEachEvent(
          known.revision() + 1,
          revision,
          event -> {
            if (!(event instanceof KeyEvent.Put put)) {
              keys.remove(event.key());
            } else if (put.keyValue().value().length() > QUEUE_BYTES_MAX / CHANGES_MAX) {
              changes = CHANGES_MAX;
            } else if (range.contains(event.key())) {
              keys.put(event.key(), put.keyValue());
            }
            return ++changes <= CHANGES_MAX;
          });
      return changes <= CHANGES_MAX ? keys : null;
    }

    /** Returns the keys, which are complete only if their bytes are within the limit. */
    private SortedMap<ByteArray, VersionedKeyValue> scan(
        KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
      SortedMap<ByteArray, VersionedKeyValue> keys = new TreeMap<>();
      view.forEach(
          range,
          revision,
          one -> {
            boolean goesOn = visitor.visit(one);
            bytes = goesOn ? bytes + AnswerBudget.sizeOf(one) : Long.MAX_VALUE;
            if (bytes <= QUEUE_BYTES_MAX) {
              keys.put(one.key(), one);
            }
            return goesOn;
          });
      return keys;
    }

    @Override
    public long revision() {
      return view.revision();
    }

    @Override
    public long compactedRevision() {
      return view.compactedRevision();
    }

    @Override
    public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
      return view.get(key, revision);
    }

    @Override
    public long count(KeyBounds range, long revision) {
      return view.count(range, revision);
    }
  }
}
