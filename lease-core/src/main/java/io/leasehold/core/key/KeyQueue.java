package io.leasehold.core.key;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current keys under one prefix in memory, by name and by age. {@link HotQueues} keeps it
 * equal to the store. A queue that is too long holds no keys, and only tells its observers of
 * deletions.
 *
 * <p>Apply thread, except {@link #forget}.
 */
public final class KeyQueue {
  /** Longer values stay on disk. */
  private static final int VALUE_BYTES_MAX = 256;

  /** The heap of an empty queue. */
  private static final int OVERHEAD_BYTES = 400;

  static final Comparator<VersionedKeyValue> BY_AGE =
      Comparator.comparingLong(VersionedKeyValue::createRevision)
          .thenComparing(VersionedKeyValue::key);

  private final TreeMap<ByteArray, VersionedKeyValue> byKey = new TreeMap<>();
  private final TreeSet<VersionedKeyValue> byAge = new TreeSet<>(BY_AGE);
  private final Set<Runnable> observers = new CopyOnWriteArraySet<>();
  private final int ownBytes;
  private long keyBytes;
  private long refusedBytes;
  private boolean hasAllValues = true;
  private boolean isDropped;

  KeyQueue(ByteArray prefix) {
    ownBytes = OVERHEAD_BYTES + prefix.length();
  }

  /** Counts the keys that were created before a revision, up to {@code most}. */
  int countOlder(long createRevision, int most) {
    if (byAge.isEmpty() || byAge.last().createRevision() < createRevision) {
      return Math.min(byAge.size(), most);
    }
    int count = 0;
    for (VersionedKeyValue one : byAge) {
      if (count == most || one.createRevision() >= createRevision) {
        break;
      }
      count++;
    }
    return count;
  }

  /**
   * Keeps this queue in memory, and runs the observer when a key leaves it or it is dropped all the
   * same. That is before the change is committed, so the observer must only take a note.
   */
  public void observe(Runnable observer) {
    observers.add(observer);
  }

  /** Ends an observation. Any thread. */
  public void forget(Runnable observer) {
    observers.remove(observer);
  }

  /** Returns whether this queue has stopped following the store. */
  public boolean isDropped() {
    return isDropped;
  }

  boolean isObserved() {
    return !observers.isEmpty();
  }

  long bytes() {
    return ownBytes + keyBytes;
  }

  boolean hasKeys() {
    return refusedBytes == 0;
  }

  /** Returns the size into which the keys did not fit; 0 if it has them. */
  long refusedBytes() {
    return refusedBytes;
  }

  /** Stops holding keys, since they do not fit into a size; returns the bytes that this frees. */
  long forgetKeys(long most) {
    long freed = keyBytes;
    byKey.clear();
    byAge.clear();
    keyBytes = 0;
    refusedBytes = most;
    return freed;
  }

  boolean hasAllValues() {
    return hasAllValues && hasKeys();
  }

  @Nullable VersionedKeyValue get(ByteArray key) {
    return byKey.get(key);
  }

  List<VersionedKeyValue> oldest(int most) {
    return byAge.stream().limit(most).toList();
  }

  /** Returns the keys in order of their names. */
  Collection<VersionedKeyValue> keys() {
    return byKey.values();
  }

  void put(VersionedKeyValue now) {
    if (!hasKeys()) {
      // The key may replace one that the same revision has deleted.
      observers.forEach(Runnable::run);
      return;
    }
    boolean isShort = now.value().length() <= VALUE_BYTES_MAX;
    hasAllValues &= isShort;
    VersionedKeyValue kept = isShort ? now : now.withoutValue();
    VersionedKeyValue former = byKey.put(now.key(), kept);
    if (former != null) {
      removed(former, former.createRevision() != now.createRevision());
    }
    byAge.add(kept);
    keyBytes += AnswerBudget.sizeOf(kept);
  }

  void remove(ByteArray key) {
    VersionedKeyValue former = byKey.remove(key);
    if (former != null) {
      removed(former, true);
      hasAllValues |= byKey.isEmpty();
    } else if (!hasKeys()) {
      observers.forEach(Runnable::run);
    }
  }

  void removeAttached(long leaseId) {
    if (!hasKeys()) {
      observers.forEach(Runnable::run);
    }
    keys().stream()
        .filter(one -> one.leaseId() == leaseId)
        .toList()
        .forEach(one -> remove(one.key()));
  }

  private void removed(VersionedKeyValue former, boolean hasLeft) {
    byAge.remove(former);
    keyBytes -= AnswerBudget.sizeOf(former);
    if (hasLeft) {
      observers.forEach(Runnable::run);
    }
  }

  void drop() {
    isDropped = true;
    observers.forEach(Runnable::run);
  }
}
