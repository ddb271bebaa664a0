package io.leasehold.core.key;

import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current keys under one prefix in memory, by name and by age. {@link HotQueues} keeps it
 * equal to the store.
 *
 * <p>Apply thread, except {@link #forget}.
 */
public final class KeyQueue {
  /** Longer values stay on disk. */
  private static final int VALUE_BYTES_MAX = 256;

  private static final Comparator<VersionedKeyValue> BY_AGE =
      Comparator.comparingLong(VersionedKeyValue::createRevision)
          .thenComparing(VersionedKeyValue::key);

  private final TreeMap<ByteArray, VersionedKeyValue> byKey = new TreeMap<>();
  private final TreeSet<VersionedKeyValue> byAge = new TreeSet<>(BY_AGE);
  private final Set<Runnable> observers = new CopyOnWriteArraySet<>();
  private long bytes;
  private boolean hasAllValues = true;
  private boolean isDropped;

  KeyQueue(ByteArray prefix) {
    bytes = 2L * AnswerBudget.KEY_OVERHEAD_BYTES + prefix.length();
  }

  /** Counts the keys that were created before a revision, up to {@code most}. */
  public int countOlder(long createRevision, int most) {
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
    return bytes;
  }

  boolean hasAllValues() {
    return hasAllValues;
  }

  @Nullable VersionedKeyValue get(ByteArray key) {
    return byKey.get(key);
  }

  /** Returns the keys in order of their names. */
  Collection<VersionedKeyValue> keys() {
    return byKey.values();
  }

  void put(VersionedKeyValue now) {
    boolean isShort = now.value().length() <= VALUE_BYTES_MAX;
    hasAllValues &= isShort;
    VersionedKeyValue kept = isShort ? now : now.withoutValue();
    VersionedKeyValue former = byKey.put(now.key(), kept);
    if (former != null) {
      removed(former, former.createRevision() != now.createRevision());
    }
    byAge.add(kept);
    bytes += AnswerBudget.sizeOf(kept);
  }

  void remove(ByteArray key) {
    VersionedKeyValue former = byKey.remove(key);
    if (former != null) {
      removed(former, true);
      hasAllValues |= byKey.isEmpty();
    }
  }

  private void removed(VersionedKeyValue former, boolean hasLeft) {
    byAge.remove(former);
    bytes -= AnswerBudget.sizeOf(former);
    if (hasLeft) {
      observers.forEach(Runnable::run);
    }
  }

  void drop() {
    isDropped = true;
    observers.forEach(Runnable::run);
  }
}
