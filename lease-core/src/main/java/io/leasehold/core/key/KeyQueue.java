package io.leasehold.core.key;

import io.leasehold.core.key.LockKey.Kind;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current keys of one queue in memory, by name and by age. {@link HotQueues} keeps it
 * equal to the store. A queue that is too long holds no keys, and only tells its observers of
 * changes.
 *
 * <p>Apply thread, except {@link #forget}.
 */
public final class KeyQueue {
  /** Longer values stay on disk. */
  private static final int VALUE_BYTES_MAX = 256;

  /** The heap of an empty queue. */
  private static final int OVERHEAD_BYTES = 500;

  static final Comparator<VersionedKeyValue> BY_AGE =
      Comparator.comparingLong(VersionedKeyValue::createRevision)
          .thenComparing(VersionedKeyValue::key);

  private final ByteArray name;
  private final Rivalry rivalry;
  private final TreeMap<ByteArray, VersionedKeyValue> byKey = new TreeMap<>();
  private final Map<Kind, TreeSet<VersionedKeyValue>> byAge = new EnumMap<>(Kind.class);
  private final TreeSet<VersionedKeyValue> inDoubt = new TreeSet<>(BY_AGE);
  private final Set<Runnable> observers = new CopyOnWriteArraySet<>();
  private long keyBytes;
  private long refusedBytes;
  private boolean hasAllValues = true;
  private boolean hasOtherKeys;
  private boolean isDropped;

  KeyQueue(ByteArray name, Rivalry rivalry) {
    this.name = name;
    this.rivalry = rivalry;
  }

  /** Returns whether the keys that were created before a revision leave a permit. */
  boolean admits(QueueRule rule, long createRevision) {
    long taken = 0;
    for (Map.Entry<Kind, TreeSet<VersionedKeyValue>> kind : byAge.entrySet()) {
      int each = rivalry.permitsTaken(rule, kind.getKey());
      if (each != 0) {
        taken += (long) each * countOlder(kind.getValue(), createRevision, rule.permits() / each);
      }
    }
    return taken < rule.permits();
  }

  private static int countOlder(SortedSet<VersionedKeyValue> keys, long createRevision, int most) {
    if (keys.isEmpty() || keys.last().createRevision() < createRevision) {
      return Math.min(keys.size(), most);
    }
    int count = 0;
    for (VersionedKeyValue one : keys) {
      if (count == most || one.createRevision() >= createRevision) {
        break;
      }
      count++;
    }
    return count;
  }

  /**
   * Keeps this queue in memory, and runs the observer when a key leaves it, a key in doubt joins
   * it, or it is dropped all the same. That is before the change is committed, so the observer must
   * only take a note.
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
    return OVERHEAD_BYTES + name.length() + keyBytes;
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
    inDoubt.clear();
    keyBytes = 0;
    refusedBytes = most;
    return freed;
  }

  /** Returns whether a key in the queue's folders that this lacks is absent from the store. */
  boolean hasAllKeys() {
    return !hasOtherKeys && hasKeys();
  }

  boolean hasAllValues() {
    return hasAllValues && hasAllKeys();
  }

  @Nullable VersionedKeyValue get(ByteArray key) {
    return byKey.get(key);
  }

  /** Returns the oldest keys for which a request waits. */
  List<VersionedKeyValue> oldest(QueueRule rule, int most) {
    return byAge.keySet().stream()
        .filter(kind -> rivalry.permitsTaken(rule, kind) > 0)
        .map(byAge::get)
        .flatMap(keys -> keys.stream().limit(most))
        .sorted(BY_AGE)
        .limit(most)
        .toList();
  }

  @Nullable VersionedKeyValue oldestInDoubt() {
    return inDoubt.isEmpty() ? null : inDoubt.first();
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
    LockKey rival = rivalry.inQueue(name, now);
    if (rival == null) {
      hasOtherKeys = true;
      remove(now.key());
      return;
    }
    boolean isShort = now.value().length() <= VALUE_BYTES_MAX;
    hasAllValues &= isShort;
    VersionedKeyValue kept = isShort ? now : now.withoutValue();
    VersionedKeyValue former = byKey.put(now.key(), kept);
    if (former != null) {
      removed(former, former.createRevision() != now.createRevision());
    }
    byAge.computeIfAbsent(rival.kind(), kind -> new TreeSet<>(BY_AGE)).add(kept);
    if (rival.isInDoubt()) {
      inDoubt.add(kept);
      observers.forEach(Runnable::run);
    }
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
    byAge.values().forEach(keys -> keys.remove(former));
    inDoubt.remove(former);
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
