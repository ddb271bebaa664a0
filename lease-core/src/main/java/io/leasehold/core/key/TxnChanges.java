package io.leasehold.core.key;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the writes of one transaction in memory, and overlays them on the keys that it reads. The
 * writes reach the store once it is certain that the transaction takes effect. Dropping this object
 * undoes them.
 */
final class TxnChanges implements RangeView {
  private final RangeView before;
  private final long revisionBefore;
  private final TreeMap<ByteArray, Change> changes = new TreeMap<>();

  /** The changed keys in the order in which they first changed. */
  private final List<ByteArray> order = new ArrayList<>();

  /** The first deletion, as long as nothing else was changed: it may be of very many keys. */
  private @Nullable Deletion only;

  /**
   * The deletion of all keys of a range.
   *
   * @param keys in order, with or without their values
   */
  private record Deletion(KeyBounds range, List<VersionedKeyValue> keys) {}

  /**
   * Describes the transaction's change to one key.
   *
   * @param existed whether there was such a key before
   * @param leaseBefore the lease it was attached to then, 0 for none
   * @param createRevisionBefore the revision at which it had been created, 0 for none
   * @param now what it is now, null when it was deleted
   */
  record Change(
      boolean existed,
      long leaseBefore,
      long createRevisionBefore,
      @Nullable VersionedKeyValue now) {
    long leaseNow() {
      return now == null ? 0 : now.leaseId();
    }

    /** Returns whether the key was deleted and put again. */
    boolean isRecreated() {
      return existed && now != null && now.isCreation();
    }
  }

  /** Receives a changed key. */
  @FunctionalInterface
  interface ChangeVisitor {
    void changed(ByteArray key, Change change);
  }

  TxnChanges(RangeView before) {
    this.before = before;
    this.revisionBefore = before.revision();
  }

  /** Returns the revision at which the changes will be written. */
  long ownRevision() {
    return revisionBefore + 1;
  }

  /**
   * Records a key's new version.
   *
   * @param previous what {@link #get} returned for it; the value does not matter
   */
  void put(@Nullable VersionedKeyValue previous, VersionedKeyValue now) {
    change(now.key(), previous, now);
  }

  /**
   * Records the deletion of a key.
   *
   * @param previous what {@link #get} returned for it; the value does not matter
   */
  void delete(VersionedKeyValue previous) {
    change(previous.key(), previous, null);
  }

  /**
   * Records the deletion of all keys in a range.
   *
   * @param previous what {@link #forEachWithoutValue} visited in it
   */
  void deleteAll(KeyBounds range, List<VersionedKeyValue> previous) {
    if (changes.isEmpty() && only == null && !previous.isEmpty()) {
      only = new Deletion(range, previous);
    } else {
      previous.forEach(this::delete);
    }
  }

  /** Returns the range whose keys are gone, if nothing else was changed; else null. */
  @Nullable KeyBounds onlyDeleted() {
    return only == null ? null : only.range();
  }

  /**
   * Expands the first range deletion into per-key changes, because another change or a read
   * follows.
   */
  private void spread() {
    Deletion first = only;
    if (first != null) {
      only = null;
      first.keys().forEach(this::delete);
    }
  }

  private void change(
      ByteArray key, @Nullable VersionedKeyValue previous, @Nullable VersionedKeyValue now) {
    spread();
    Change first = changes.get(key);
    if (first == null) {
      order.add(key);
      changes.put(
          key,
          previous == null
              ? new Change(false, 0, 0, now)
              : new Change(true, previous.leaseId(), previous.createRevision(), now));
    } else {
      changes.put(
          key, new Change(first.existed(), first.leaseBefore(), first.createRevisionBefore(), now));
    }
  }

  /** Returns what there is to write, in the order in which keys first changed. */
  List<KeyEvent> events() {
    if (only != null) {
      return deletions(only.keys());
    }
    List<KeyEvent> events = new ArrayList<>(order.size());
    for (ByteArray key : order) {
      Change change = Objects.requireNonNull(changes.get(key));
      VersionedKeyValue now = change.now();
      if (now != null) {
        events.add(new KeyEvent.Put(now));
      } else if (change.existed()) {
        events.add(new KeyEvent.Deleted(key, ownRevision()));
      }
    }
    return events;
  }

  private List<KeyEvent> deletions(List<VersionedKeyValue> keys) {
    List<KeyEvent> events = new ArrayList<>(keys.size());
    for (VersionedKeyValue keyValue : keys) {
      events.add(new KeyEvent.Deleted(keyValue.key(), ownRevision()));
    }
    return events;
  }

  /** Visits the changed keys, in key order. */
  void forEachChange(ChangeVisitor visitor) {
    if (only != null) {
      for (VersionedKeyValue keyValue : only.keys()) {
        visitor.changed(
            keyValue.key(), new Change(true, keyValue.leaseId(), keyValue.createRevision(), null));
      }
      return;
    }
    changes.forEach(visitor::changed);
  }

  @Override
  public long revision() {
    return changes.isEmpty() && only == null ? revisionBefore : ownRevision();
  }

  @Override
  public long compactedRevision() {
    return before.compactedRevision();
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long revision) {
    if (revision <= revisionBefore) {
      return before.get(key, revision);
    }
    spread();
    Change change = changes.get(key);
    return change == null ? before.get(key, revisionBefore) : change.now();
  }

  @Override
  public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long revision) {
    if (revision <= revisionBefore) {
      return before.getWithoutValue(key, revision);
    }
    spread();
    Change change = changes.get(key);
    return change == null ? before.getWithoutValue(key, revisionBefore) : change.now();
  }

  @Override
  public void forEachWithoutValue(
      KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    if (revision <= revisionBefore) {
      before.forEachWithoutValue(range, revision, visitor);
    } else {
      forEach(range, revision, visitor);
    }
  }

  @Override
  public void forEach(KeyBounds range, long revision, KeyView.Visitor<VersionedKeyValue> visitor) {
    if (revision <= revisionBefore) {
      before.forEach(range, revision, visitor);
      return;
    }
    spread();
    Merge merge = new Merge(changesIn(range), visitor);
    before.forEach(range, revisionBefore, merge);
    merge.rest();
  }

  @Override
  public long count(KeyBounds range, long revision) {
    if (revision <= revisionBefore) {
      return before.count(range, revision);
    }
    spread();
    long count = before.count(range, revisionBefore);
    for (Change change : changesIn(range).values()) {
      count += (change.now() == null ? 0 : 1) - (change.existed() ? 1 : 0);
    }
    return count;
  }

  private NavigableMap<ByteArray, Change> changesIn(KeyBounds range) {
    return range.end() == null
        ? changes.tailMap(range.first(), true)
        : changes.subMap(range.first(), true, range.end(), false);
  }

  /** Merges existing and changed keys in key order. */
  private static final class Merge implements KeyView.Visitor<VersionedKeyValue> {
    private final Iterator<Map.Entry<ByteArray, Change>> changed;
    private final KeyView.Visitor<VersionedKeyValue> visitor;
    private Map.@Nullable Entry<ByteArray, Change> next;
    private boolean goesOn = true;

    Merge(NavigableMap<ByteArray, Change> changes, KeyView.Visitor<VersionedKeyValue> visitor) {
      this.changed = changes.entrySet().iterator();
      this.visitor = visitor;
      step();
    }

    @Override
    public boolean visit(VersionedKeyValue old) {
      while (goesOn && next != null && next.getKey().compareTo(old.key()) < 0) {
        visitNext();
      }
      if (goesOn && next != null && next.getKey().equals(old.key())) {
        visitNext(); // instead of the old one
      } else if (goesOn) {
        goesOn = visitor.visit(old);
      }
      return goesOn;
    }

    void rest() {
      while (goesOn && next != null) {
        visitNext();
      }
    }

    private void visitNext() {
      VersionedKeyValue now = next == null ? null : next.getValue().now();
      if (now != null) {
        goesOn = visitor.visit(now);
      }
      step();
    }

    private void step() {
      next = changed.hasNext() ? changed.next() : null;
    }
  }
}
