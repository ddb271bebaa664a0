package io.leasehold.core.key;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores keys in memory, and serves as its own view. Rejects calls that the contract of {@link
 * KeyStore} and {@link RangeView} does not allow. Confined to one thread; other threads are given a
 * {@link #copy}.
 */
public final class MemoryKeyStore implements KeyStore, KeyView {
  /** Of each key its changes by revision, as far as they are needed. */
  private final TreeMap<ByteArray, NavigableMap<Long, KeyEvent>> versions = new TreeMap<>();

  private final TreeMap<Long, List<KeyEvent>> history = new TreeMap<>();
  private final TreeMap<Long, TreeMap<ByteArray, Attachment>> attached = new TreeMap<>();
  private long revision = 1;
  private long compactedRevision;
  private long keysHash;

  /** Returns a store with the same content. */
  public MemoryKeyStore copy() {
    MemoryKeyStore copy = new MemoryKeyStore();
    versions.forEach((key, changes) -> copy.versions.put(key, new TreeMap<>(changes)));
    copy.history.putAll(history);
    attached.forEach((leaseId, keys) -> copy.attached.put(leaseId, new TreeMap<>(keys)));
    copy.revision = revision;
    copy.compactedRevision = compactedRevision;
    copy.keysHash = keysHash;
    return copy;
  }

  @Override
  public KeyView pending() {
    return this;
  }

  @Override
  public void write(long newRevision, List<KeyEvent> events) {
    require(newRevision == revision + 1, () -> "revision " + newRevision + " after " + revision);
    require(!events.isEmpty(), () -> "a revision without changes");
    for (KeyEvent event : events) {
      VersionedKeyValue before = get(event.key(), revision);
      require(event.revision() == newRevision, () -> event + " at " + newRevision);
      require(before != null || event instanceof KeyEvent.Put, () -> "no key for " + event);
      KeyEvent twice =
          versions.computeIfAbsent(event.key(), key -> new TreeMap<>()).put(newRevision, event);
      require(twice == null, () -> "a second change: " + event);
    }
    history.put(newRevision, List.copyOf(events));
    revision = newRevision;
  }

  @Override
  public void deleteAttached(long newRevision, long leaseId) {
    List<KeyEvent> events = new ArrayList<>();
    for (ByteArray key : attached.getOrDefault(leaseId, new TreeMap<>()).keySet()) {
      events.add(new KeyEvent.Deleted(key, newRevision));
    }
    write(newRevision, events);
    detachAll(leaseId);
  }

  @Override
  public void attach(long leaseId, ByteArray key) {
    attach(leaseId, Attachment.of(key));
  }

  @Override
  public void attach(long leaseId, Attachment attachment) {
    ByteArray key = attachment.key();
    require(leaseId != 0, () -> "attached to no lease: " + key);
    Attachment before =
        attached.computeIfAbsent(leaseId, id -> new TreeMap<>()).put(key, attachment);
    require(before == null, () -> key + " is attached to " + leaseId + " already");
  }

  @Override
  public Attachment attachment(long leaseId, ByteArray key) {
    return attached.getOrDefault(leaseId, new TreeMap<>()).getOrDefault(key, Attachment.of(key));
  }

  @Override
  public void detach(long leaseId, ByteArray key) {
    TreeMap<ByteArray, Attachment> keys = attached.get(leaseId);
    require(keys != null && keys.remove(key) != null, () -> key + " is not attached to " + leaseId);
  }

  @Override
  public void detachAll(long leaseId) {
    attached.remove(leaseId);
  }

  @Override
  public void forEachLeasedKey(BiConsumer<Long, ByteArray> visitor) {
    attached.forEach((leaseId, keys) -> keys.keySet().forEach(key -> visitor.accept(leaseId, key)));
  }

  @Override
  public void forEachStoredAttachment(BiConsumer<Long, Attachment> visitor) {
    attached.forEach((leaseId, keys) -> keys.values().forEach(one -> visitor.accept(leaseId, one)));
  }

  @Override
  public long keysHash() {
    return keysHash;
  }

  @Override
  public void putKeysHash(long hash) {
    keysHash = hash;
  }

  @Override
  public void compact(long newCompacted) {
    require(newCompacted > compactedRevision, () -> newCompacted + " is compacted already");
    require(newCompacted <= revision, () -> newCompacted + " is still to come");
    compactedRevision = newCompacted;
    history.headMap(newCompacted).clear();
    for (NavigableMap<Long, KeyEvent> changes : versions.values()) {
      Long current = changes.floorKey(newCompacted);
      if (current != null) {
        boolean isGone = changes.get(current) instanceof KeyEvent.Deleted;
        changes.headMap(current, isGone).clear();
      }
    }
    versions.values().removeIf(Map::isEmpty);
  }

  @Override
  public void skipTo(long newRevision) {
    require(newRevision > revision, () -> newRevision + " is not above " + revision);
    revision = newRevision;
    compact(newRevision);
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long compactedRevision() {
    return compactedRevision;
  }

  @Override
  public @Nullable VersionedKeyValue get(ByteArray key, long atRevision) {
    require(
        atRevision >= compactedRevision && atRevision <= revision, () -> "asked for " + atRevision);
    NavigableMap<Long, KeyEvent> changes = versions.get(key);
    return changes == null ? null : at(changes, atRevision);
  }

  /** Leaves the value out, so that a caller that needs it all the same is found. */
  @Override
  public @Nullable VersionedKeyValue getWithoutValue(ByteArray key, long atRevision) {
    VersionedKeyValue keyValue = get(key, atRevision);
    return keyValue == null ? null : keyValue.withoutValue();
  }

  @Override
  public void forEach(KeyBounds range, long atRevision, Visitor<VersionedKeyValue> visitor) {
    require(
        atRevision >= compactedRevision && atRevision <= revision, () -> "asked for " + atRevision);
    require(!range.isEmpty(), () -> "visited an empty range: " + range);
    for (NavigableMap<Long, KeyEvent> changes : versionsIn(range).values()) {
      VersionedKeyValue keyValue = at(changes, atRevision);
      if (keyValue != null && !visitor.visit(keyValue)) {
        return;
      }
    }
  }

  private NavigableMap<ByteArray, NavigableMap<Long, KeyEvent>> versionsIn(KeyBounds range) {
    return range.end() == null
        ? versions.tailMap(range.first(), true)
        : versions.subMap(range.first(), true, range.end(), false);
  }

  private static @Nullable VersionedKeyValue at(
      NavigableMap<Long, KeyEvent> changes, long revision) {
    Map.Entry<Long, KeyEvent> last = changes.floorEntry(revision);
    return last != null && last.getValue() instanceof KeyEvent.Put put ? put.keyValue() : null;
  }

  @Override
  public long count(KeyBounds range, long atRevision) {
    List<VersionedKeyValue> keyValues = new ArrayList<>();
    forEach(range, atRevision, keyValues::add);
    return keyValues.size();
  }

  @Override
  public void forEachEvent(long first, long last, Visitor<KeyEvent> visitor) {
    require(
        first >= compactedRevision && last <= revision, () -> "asked for " + first + " to " + last);
    for (List<KeyEvent> events : history.subMap(first, true, last, true).values()) {
      for (KeyEvent event : events) {
        if (!visitor.visit(event)) {
          return;
        }
      }
    }
  }

  @Override
  public void forEachAttached(long leaseId, Visitor<ByteArray> visitor) {
    forEachAttachment(leaseId, attachment -> visitor.visit(attachment.key()));
  }

  @Override
  public void forEachAttachment(long leaseId, Visitor<Attachment> visitor) {
    for (Attachment attachment : attached.getOrDefault(leaseId, new TreeMap<>()).values()) {
      if (!visitor.visit(attachment)) {
        return;
      }
    }
  }

  private static void require(boolean holds, Supplier<String> message) {
    if (!holds) {
      throw new IllegalStateException(message.get());
    }
  }
}
