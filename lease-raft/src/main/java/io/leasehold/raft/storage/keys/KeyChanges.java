package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView.Visitor;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.keys.DeletedRanges.DeletedRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Buffers uncommitted key changes, and overlays them on the committed keys. Apply thread.
 *
 * <p>Ordered maps rather than RocksDB's indexed batch: a transaction looks up each key that it
 * changes, and most of what it finds is found here without leaving the JVM.
 */
final class KeyChanges {
  /** A change of a key, and the one before it. */
  private record Version(KeyEvent event, @Nullable Version older) {
    /** Adds another change of the key, most often a newer one. */
    Version with(KeyEvent added) {
      if (added.revision() > event.revision()) {
        return new Version(added, this);
      }
      return new Version(event, older == null ? new Version(added, null) : older.with(added));
    }
  }

  /** Changes of a lease's attachments. */
  private static final class Attachments {
    /** Nothing that was attached before counts any more. */
    private boolean isFromScratch;

    /** The attachment record of each attached key; empty for a detached key. */
    private final TreeMap<ByteArray, Optional<Attachment>> keys = new TreeMap<>();
  }

  /** By key; without what is in {@link #unordered}. */
  private final TreeMap<ByteArray, Version> versions = new TreeMap<>();

  /** Changes not yet sorted by key. They are sorted on the next read or commit. */
  private final List<List<KeyEvent>> unordered = new ArrayList<>();

  /** Kept apart from {@link #versions}, since there may be very many keys in them. */
  private final List<DeletedRange> deletedRanges = new ArrayList<>();

  private final TreeMap<Long, List<KeyEvent>> events = new TreeMap<>();

  /** Keys that were deleted and put again at one revision, which has only the put. */
  private final List<ByteArray> recreated = new ArrayList<>();

  private final Map<Long, Attachments> attachments = new HashMap<>();

  void clear() {
    versions.clear();
    unordered.clear();
    deletedRanges.clear();
    events.clear();
    recreated.clear();
    attachments.clear();
  }

  void write(long revision, List<KeyEvent> changes) {
    unordered.add(changes);
    events.put(revision, changes);
  }

  /**
   * All keys of a range were deleted.
   *
   * @param deletions the deletions of the keys that existed
   */
  void deleteRange(DeletedRange range, List<KeyEvent> deletions) {
    deletedRanges.add(range);
    events.put(range.revision(), deletions);
  }

  List<DeletedRange> deletedRanges() {
    return deletedRanges;
  }

  /**
   * Returns the last revision up to the given one at which a range deletion removed the key, or 0.
   */
  private long deletedAt(ByteArray key, long revision) {
    long deletedAt = 0;
    for (DeletedRange deleted : deletedRanges) {
      if (deleted.revision() <= revision && deleted.range().contains(key)) {
        deletedAt = deleted.revision();
      }
    }
    return deletedAt;
  }

  private NavigableMap<ByteArray, Version> versions() {
    for (List<KeyEvent> changes : unordered) {
      for (KeyEvent event : changes) {
        versions.merge(
            event.key(), new Version(event, null), (known, added) -> known.with(added.event()));
      }
    }
    unordered.clear();
    return versions;
  }

  /**
   * Visits the newest change of each changed key; in key order, unless there is only one revision.
   * Omits keys removed by a range deletion.
   */
  void forEachNewest(Consumer<KeyEvent> visitor) {
    if (isOfOneRevision()) {
      unordered.get(0).forEach(visitor);
      return;
    }
    for (Version version : versions().values()) {
      KeyEvent event = version.event();
      if (deletedAt(event.key(), Long.MAX_VALUE) < event.revision()) {
        visitor.accept(event);
      }
    }
  }

  /**
   * Visits all changes except range deletions, in the order of {@link #forEachNewest}; newest first
   * within a key.
   */
  void forEachChange(Consumer<KeyEvent> visitor) {
    if (isOfOneRevision()) {
      unordered.get(0).forEach(visitor);
      return;
    }
    for (Version newest : versions().values()) {
      for (Version at = newest; at != null; at = at.older()) {
        visitor.accept(at.event());
      }
    }
  }

  private boolean isOfOneRevision() {
    return versions.isEmpty() && unordered.size() == 1 && deletedRanges.isEmpty();
  }

  void recreated(ByteArray key) {
    recreated.add(key);
  }

  /**
   * Reports each change that alters the key count, by 1 or -1.
   *
   * @return the number of changes
   */
  int forEachDifference(ObjIntConsumer<ByteArray> visitor) {
    int count = 0;
    for (List<KeyEvent> changes : events.values()) {
      count += changes.size();
      for (KeyEvent event : changes) {
        if (event instanceof KeyEvent.Deleted) {
          visitor.accept(event.key(), -1);
        } else if (event instanceof KeyEvent.Put put && put.keyValue().isCreation()) {
          visitor.accept(event.key(), 1);
        }
      }
    }
    for (ByteArray key : recreated) {
      visitor.accept(key, -1);
    }
    return count;
  }

  /**
   * Returns how many more keys a range has with these changes than without. Scans all changes,
   * unless none is in the range.
   */
  long difference(KeyBounds range) {
    if (!touch(range)) {
      return 0;
    }
    long[] difference = {0};
    forEachDifference(
        (key, ofKey) -> {
          if (range.contains(key)) {
            difference[0] += ofKey;
          }
        });
    return difference[0];
  }

  void attach(long leaseId, Attachment attachment) {
    attachments
        .computeIfAbsent(leaseId, id -> new Attachments())
        .keys
        .put(attachment.key(), Optional.of(attachment));
  }

  void detach(long leaseId, ByteArray key) {
    attachments.computeIfAbsent(leaseId, id -> new Attachments()).keys.put(key, Optional.empty());
  }

  /** Returns a key's attachment record; null if it has no uncommitted change. */
  @Nullable Attachment attachment(long leaseId, ByteArray key) {
    Attachments changes = attachments.get(leaseId);
    Optional<Attachment> change = changes == null ? null : changes.keys.get(key);
    return change == null ? null : change.orElse(Attachment.of(key));
  }

  void detachAll(long leaseId) {
    Attachments changes = attachments.computeIfAbsent(leaseId, id -> new Attachments());
    changes.isFromScratch = true;
    changes.keys.clear();
  }

  /** Returns the newest change of a key up to a revision, or null when there is none here. */
  @Nullable KeyEvent newest(ByteArray key, long revision) {
    return newest(key, versions().get(key), revision);
  }

  private @Nullable KeyEvent newest(ByteArray key, @Nullable Version version, long revision) {
    long deletedAt = deletedAt(key, revision);
    for (Version at = version; at != null; at = at.older()) {
      if (at.event().revision() <= revision) {
        return at.event().revision() > deletedAt
            ? at.event()
            : new KeyEvent.Deleted(key, deletedAt);
      }
    }
    return deletedAt == 0 ? null : new KeyEvent.Deleted(key, deletedAt);
  }

  /** Returns whether any key of a range is changed. */
  boolean touch(KeyBounds range) {
    ByteArray first = versions().ceilingKey(range.first());
    return (first != null && range.contains(first))
        || deletedRanges.stream().anyMatch(deleted -> deleted.range().overlaps(range));
  }

  /** Iterates over the committed items that these changes overlay. */
  interface Below<T> {
    void forEach(Visitor<T> visitor);
  }

  /** Visits the keys of a range at a revision: the committed keys with these changes applied. */
  void forEach(
      KeyBounds range,
      long revision,
      Below<VersionedKeyValue> below,
      Visitor<VersionedKeyValue> visitor) {
    Merge<VersionedKeyValue, Version> merge =
        new Merge<>(versions(), range, visitor) {
          @Override
          boolean isShadowed(Version change) {
            return newest(change.event().key(), change, revision) != null;
          }

          @Override
          @Nullable VersionedKeyValue made(ByteArray key, Version change) {
            return newest(key, change, revision) instanceof KeyEvent.Put put
                ? put.keyValue()
                : null;
          }
        };
    below.forEach(
        keyValue ->
            deletedAt(keyValue.key(), revision) > 0 || merge.below(keyValue.key(), keyValue));
    merge.end();
  }

  /** Visits the keys that these changes attach to a lease, or detach from one. */
  void forEachChangedAttachment(BiConsumer<Long, ByteArray> visitor) {
    attachments.forEach(
        (leaseId, changes) -> changes.keys.keySet().forEach(key -> visitor.accept(leaseId, key)));
  }

  /** Visits the keys attached to a lease: the committed keys with these changes applied. */
  void forEachAttached(long leaseId, Below<ByteArray> below, Visitor<ByteArray> visitor) {
    forEachAttached(leaseId, below, key -> key, Attachment::key, visitor);
  }

  /** As {@link #forEachAttached(long, Below, Visitor)}, with each key's attachment record. */
  void forEachAttachment(long leaseId, Below<Attachment> below, Visitor<Attachment> visitor) {
    forEachAttached(leaseId, below, Attachment::key, attachment -> attachment, visitor);
  }

  private <T> void forEachAttached(
      long leaseId,
      Below<T> below,
      Function<T, ByteArray> keyOf,
      Function<Attachment, T> itemOf,
      Visitor<T> visitor) {
    Attachments changes = attachments.get(leaseId);
    if (changes == null) {
      below.forEach(visitor);
      return;
    }
    Merge<T, Optional<Attachment>> merge =
        new Merge<>(changes.keys, new KeyBounds(ByteArray.EMPTY, null), visitor) {
          @Override
          boolean isShadowed(Optional<Attachment> change) {
            return true;
          }

          @Override
          @Nullable T made(ByteArray key, Optional<Attachment> change) {
            return change.isPresent() ? itemOf.apply(change.get()) : null;
          }
        };
    if (!changes.isFromScratch) {
      below.forEach(item -> merge.below(keyOf.apply(item), item));
    }
    merge.end();
  }

  /** Finds the first attached key at or after a given key. */
  interface NextAttached {
    @Nullable ByteArray from(ByteArray key);
  }

  /** Returns the first attached key at or after a given key, with these changes applied. */
  @Nullable ByteArray nextAttached(long leaseId, ByteArray from, NextAttached below) {
    Attachments changes = attachments.get(leaseId);
    if (changes == null) {
      return below.from(from);
    }
    ByteArray old = changes.isFromScratch ? null : below.from(from);
    while (old != null && isDetached(changes, old)) {
      old = below.from(old.successor());
    }
    for (Map.Entry<ByteArray, Optional<Attachment>> change :
        changes.keys.tailMap(from, true).entrySet()) {
      if (change.getValue().isPresent()) {
        ByteArray attached = change.getKey();
        return old == null || attached.compareTo(old) < 0 ? attached : old;
      }
    }
    return old;
  }

  private static boolean isDetached(Attachments changes, ByteArray key) {
    Optional<Attachment> change = changes.keys.get(key);
    return change != null && change.isEmpty();
  }

  /** Visits the changes of some revisions, in order. */
  void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    if (last < first) {
      return;
    }
    for (List<KeyEvent> changes : events.subMap(first, true, last, true).values()) {
      for (KeyEvent event : changes) {
        if (!visitor.visit(event)) {
          return;
        }
      }
    }
  }

  /**
   * Merges committed items with changes, both in key order. Looks up each change again, so the
   * visitor may make further changes.
   */
  private abstract static class Merge<T, C> {
    private final NavigableMap<ByteArray, C> changes;
    private final KeyBounds range;
    private final Visitor<T> visitor;
    private Map.@Nullable Entry<ByteArray, C> next;
    private boolean isOver;

    Merge(NavigableMap<ByteArray, C> changes, KeyBounds range, Visitor<T> visitor) {
      this.changes = changes;
      this.range = range;
      this.visitor = visitor;
      this.next = range.isEmpty() ? null : changes.ceilingEntry(range.first());
    }

    /** Returns whether this change hides the key's committed item. */
    abstract boolean isShadowed(C change);

    /** Returns the item that results from the change; null for none. */
    abstract @Nullable T made(ByteArray key, C change);

    /** Accepts the next committed item; returns whether to continue. */
    boolean below(ByteArray key, T item) {
      visitBefore(key);
      Map.Entry<ByteArray, C> change = next;
      boolean isShadowed =
          change != null && change.getKey().equals(key) && isShadowed(change.getValue());
      if (!isOver && !isShadowed) {
        isOver = !visitor.visit(item);
      }
      return !isOver;
    }

    /** Visits the remaining changes, after the last committed item. */
    void end() {
      visitBefore(null);
    }

    private void visitBefore(@Nullable ByteArray bound) {
      while (!isOver && next != null && range.contains(next.getKey())) {
        ByteArray key = next.getKey();
        if (bound != null && key.compareTo(bound) >= 0) {
          return;
        }
        T made = made(key, next.getValue());
        if (made != null) {
          isOver = !visitor.visit(made);
        }
        next = changes.higherEntry(key);
      }
    }
  }
}
