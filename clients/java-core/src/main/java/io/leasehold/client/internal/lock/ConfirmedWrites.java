package io.leasehold.client.internal.lock;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LossReason;
import io.leasehold.client.Operation;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.UnavailableException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes lasting keys on the condition that the cluster still has a lock's key. Any thread; blocks.
 */
public final class ConfirmedWrites {

  /** Follows a lock's name in the keys of its record of runs. */
  public static final Bytes RUNS_SUFFIX = Bytes.of(".once/runs");

  /** Leaves room for other conditions within the 128 that a member accepts by default. */
  private static final int COMPARED_LOCKS_MAX = 120;

  /** Lists the results of one write. */
  public enum Result {
    WRITTEN,
    KEY_CHANGED,
    LOCK_LOST
  }

  private final HeldKey held;

  /** A put that is repeated must not follow another thread's put. */
  private final ReentrantLock turn = new ReentrantLock(true);

  /** The name of the partitions to which the lock belongs; null for other locks. */
  private volatile @Nullable String partitions;

  ConfirmedWrites(HeldKey held) {
    this.held = held;
  }

  /** Makes {@link #put} refuse the keys that all instances of these partitions cache and parse. */
  public void excludePartitions(String name) {
    partitions = name;
  }

  /** Writes a key, and waits through outages for as long as the lock is held. */
  public void put(Bytes key, Bytes value) {
    check(key);
    turn.lock();
    try {
      Result result = Result.KEY_CHANGED;
      while (result == Result.KEY_CHANGED) {
        for (HeldKey lock : held.stops().group()) {
          if (!lock.mayWrite()) {
            throw lock.notSafe(key + " may not be written");
          }
        }
        try {
          result =
              write(
                  Map.of(key, held.context().leasing().holderKeys().get(key)),
                  List.of(new Operation.Put(key, value, 0)));
        } catch (UnavailableException | OutcomeUnknownException e) {
          // The client logs the outage, and the loop ends with the lease.
        }
      }
      if (result == Result.LOCK_LOST) {
        throw new LeaseLostException(
            "the lock was lost before the cluster confirmed the write of " + key,
            LossReason.REVOKED);
      }
    } finally {
      turn.unlock();
    }
  }

  private void check(Bytes key) {
    held.context().keys().keptKeys().requireNotKept(key);
    String group = partitions;
    if (group != null && key.startsWith(Bytes.of(group + "/"))) {
      throw new IllegalArgumentException(
          "the key %s is under the prefix of the partitions %s; choose a key such as %s.data/%s"
              .formatted(key, group, group, key.text().substring(group.length() + 1)));
    }
    Bytes name = held.name();
    Bytes slash = Bytes.of("/");
    if (key.startsWith(name.plus(slash))
        || key.plus(slash).startsWith(name.plus(RUNS_SUFFIX).plus(slash))) {
      throw new IllegalArgumentException(
          "the key %s would be part of the queue or the records of lock %s; choose a key such as %s.data/last"
              .formatted(key, name, name));
    }
    if (!held.context().clusterOf().apply(key).equals(held.context())) {
      throw new IllegalArgumentException(
          "the key " + key + " belongs to another cluster than lock " + name);
    }
  }

  /**
   * Writes if the locks of this hold's call are held, and if some keys are still as they were read.
   * An attempt that arrives late thus undoes no later write.
   */
  public Result write(Map<Bytes, Optional<KeyEntry>> read, List<Operation> writes) {
    List<HeldKey> locks =
        Stream.concat(Stream.of(held), held.stops().group().stream())
            .distinct()
            .filter(lock -> lock.context().equals(held.context()))
            .limit(COMPARED_LOCKS_MAX)
            .toList();
    List<Condition> conditions = new ArrayList<>();
    locks.forEach(lock -> conditions.add(Condition.createdAt(lock.key(), lock.fencingToken())));
    read.forEach(
        (key, entry) ->
            conditions.add(Condition.modifiedAt(key, entry.map(KeyEntry::modRevision).orElse(0L))));
    List<Operation> checks =
        locks.stream().<Operation>map(lock -> Operation.Read.of(KeyRange.of(lock.key()))).toList();
    TxnResult result =
        held.context().leasing().holderKeys().commit(new Txn(conditions, writes, checks, true));
    if (result.succeeded()) {
      return Result.WRITTEN;
    }
    boolean areHeld =
        IntStream.range(0, locks.size())
            .allMatch(
                i ->
                    result.found(i).entries().stream()
                        .anyMatch(own -> own.createRevision() == locks.get(i).fencingToken()));
    return areHeld ? Result.KEY_CHANGED : Result.LOCK_LOST;
  }
}
