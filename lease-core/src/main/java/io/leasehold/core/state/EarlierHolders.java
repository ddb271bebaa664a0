package io.leasehold.core.state;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.LockKey.Kind;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.LeaseTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps the holders of a name whose kinds of lock did not meet before cluster version 6. They go to
 * the front of the name's one queue, so they keep holding, and every waiter waits for them.
 *
 * <p>No key records the size of its semaphore, so all permits of such a name go to the front, and
 * are admitted there as before. Apply thread.
 */
final class EarlierHolders {
  private record Rival(VersionedKeyValue own, Kind kind) {}

  private final KeySpace keys;
  private final LeaseTable leases;
  private final LockNotes notes;

  EarlierHolders(KeySpace keys, LeaseTable leases, LockNotes notes) {
    this.keys = keys;
    this.leases = leases;
    this.notes = notes;
  }

  /** Notes the holders by the former rule, just before it ends. Reads all keys of leases. */
  void note() {
    Set<ByteArray> sharedNames = new TreeSet<>();
    leases.forEach(
        lease -> {
          if (lease.mayHaveKeys()) {
            addSharedNames(lease.id(), sharedNames);
          }
        });
    sharedNames.forEach(this::note);
  }

  private void addSharedNames(long leaseId, Set<ByteArray> names) {
    keys.forEachAttachment(
        leaseId,
        attachment -> {
          // Without its value, a key counts whenever it may be a lock's.
          LockKey key = LockKey.of(attachment.key(), leaseId, ByteArray.EMPTY, true);
          if (key != null && key.kind() != Kind.EXCLUSIVE) {
            names.add(key.name());
          }
          return true;
        });
  }

  private void note(ByteArray name) {
    List<Rival> queue = rivals(name);
    long kinds =
        queue.stream().map(one -> one.kind == Kind.WRITE ? Kind.READ : one.kind).distinct().count();
    for (int place = 0; kinds > 1 && place < queue.size(); place++) {
      Rival rival = queue.get(place);
      // A key of etcd's recipes has no attempt, and holds only when it is the oldest.
      boolean mayHold = place == 0 || keys.attachmentOf(rival.own).attempt() != 0;
      QueueRule rule = new QueueRule(name, QueueRule.Mode.valueOf(rival.kind.name()), 1);
      if (mayHold
          && (rival.kind == Kind.PERMIT
              || keys.queues().admits(rule, rival.own.createRevision()))) {
        notes.put(notes.of(rival.own).atFrontOf(name));
      }
    }
  }

  /** Returns the one queue of a name, the oldest first. */
  private List<Rival> rivals(ByteArray name) {
    List<Rival> queue = new ArrayList<>();
    keys.queues()
        .forEach(
            KeyBounds.prefix(name.plus("/")),
            keys.revision(),
            one -> {
              LockKey key = LockKey.of(one);
              Kind kind = key == null ? null : key.kindIn(name);
              if (kind != null) {
                queue.add(new Rival(one.withoutValue(), kind));
              }
              return true;
            });
    queue.sort(Comparator.comparingLong(one -> one.own.createRevision()));
    return queue;
  }

  /** Returns whether the key with a token holds its lock. */
  boolean admits(QueueRule rule, long token) {
    boolean isAtFront = false;
    boolean isPassed = false;
    int olderPermits = 0;
    for (ByteArray key : notes.frontOf(rule.name())) {
      VersionedKeyValue front = keys.queues().find(key, 0);
      if (front != null) {
        isAtFront |= front.createRevision() == token;
        isPassed |= front.createRevision() > token;
        olderPermits += front.createRevision() < token && !rule.isOfReadWriteLock(key) ? 1 : 0;
      }
    }
    if (isAtFront) {
      return rule.mode() != QueueRule.Mode.PERMIT || olderPermits < rule.permits();
    }
    return keys.queues().admits(rule, token) && !isPassed;
  }
}
