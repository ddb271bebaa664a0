package io.leasehold.core.state;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.LockKey.Kind;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.Rivalry;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the holders of a name whose kinds of lock did not meet before cluster version 6. They keep
 * holding, and every waiter waits for them, even one that is older.
 *
 * <p>No key records the size of its semaphore. So a permit behind other keys keeps holding if its
 * request shows that it held, but an older waiter does not wait for it: that permit may itself be
 * waiting. Apply thread.
 */
final class EarlierHolders {
  /**
   * @param kind null unless the key is a lock's
   */
  private record Entry(VersionedKeyValue own, Kind folder, @Nullable Kind kind) {}

  private final KeySpace keys;
  private final LockNotes notes;

  EarlierHolders(KeySpace keys, LockNotes notes) {
    this.keys = keys;
    this.notes = notes;
  }

  /** Notes the holders by the former rule, just before it ends. Reads all keys of leases. */
  void note() {
    Set<ByteArray> mayBeMixed = new TreeSet<>();
    keys.forEachLeasedKey(
        (leaseId, key) -> {
          // Without its value, a key counts whenever it may be a lock's.
          LockKey lock = LockKey.of(key, leaseId, ByteArray.EMPTY, true);
          if (lock != null && (lock.kind() != Kind.EXCLUSIVE || lock.hasNameOfFolder())) {
            mayBeMixed.add(lock.name());
          }
        });
    mayBeMixed.forEach(this::note);
  }

  private void note(ByteArray name) {
    List<Entry> queue = read(name);
    if (!isMixed(queue)) {
      return;
    }
    Map<Kind, Integer> older = new EnumMap<>(Kind.class);
    for (Entry entry : queue) {
      // etcd's recipes give their keys no attempt, and hold only with the oldest key.
      if (entry.kind != null && keys.attachmentOf(entry.own).attempt() != 0) {
        int permitsTaken = permitsTaken(name, entry.kind, older);
        if (permitsTaken == 0 || entry.kind == Kind.PERMIT) {
          var place = new LockNote.EarlierPlace(name, entry.own.createRevision(), permitsTaken);
          notes.put(notes.of(entry.own).withEarlierPlace(place));
        }
      }
      older.merge(entry.folder, 1, Integer::sum);
    }
  }

  /** Returns the keys that the former rule considers, the oldest first. */
  private List<Entry> read(ByteArray name) {
    List<Entry> queue = new ArrayList<>();
    keys.queues()
        .forEach(
            KeyBounds.prefix(name.plus("/")),
            keys.revision(),
            one -> {
              LockKey before = Rivalry.BY_FOLDER.inQueue(name, one);
              LockKey now = Rivalry.ONE_QUEUE.inQueue(name, one);
              if (before != null) {
                queue.add(
                    new Entry(one.withoutValue(), before.kind(), now == null ? null : now.kind()));
              }
              return true;
            });
    queue.sort(Comparator.comparingLong(entry -> entry.own.createRevision()));
    return queue;
  }

  private static boolean isMixed(List<Entry> queue) {
    Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    for (Entry entry : queue) {
      if (entry.kind != null) {
        kinds.add(entry.kind == Kind.WRITE ? Kind.READ : entry.kind);
      }
    }
    return kinds.size() > 1;
  }

  private static int permitsTaken(ByteArray name, Kind own, Map<Kind, Integer> olderByFolder) {
    QueueRule rule = new QueueRule(name, QueueRule.Mode.valueOf(own.name()), 1);
    return olderByFolder.entrySet().stream()
        .mapToInt(older -> Rivalry.BY_FOLDER.permitsTaken(rule, older.getKey()) * older.getValue())
        .sum();
  }

  /** Returns whether the key with a token holds its lock. */
  boolean admits(QueueRule rule, long token) {
    EarlierPlaces earlier = notes.earlierPlaces();
    return earlier.held(rule, token)
        || (keys.queues().admits(rule, token) && !earlier.hasHolderAfter(rule.name(), token));
  }
}
