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
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Writes lasting keys on the condition that the cluster still has a lock's key. Any thread; blocks.
 */
public final class ConfirmedWrites {

  /** Follows a lock's name in the key of its record of runs. */
  public static final Bytes RUNS_SUFFIX = Bytes.of(".once/runs");

  /** Lists the results of one write. */
  public enum Result {
    WRITTEN,
    KEY_CHANGED,
    LOCK_LOST
  }

  private final HeldKey held;

  /** A put that is repeated must not follow another thread's put. */
  private final ReentrantLock turn = new ReentrantLock(true);

  ConfirmedWrites(HeldKey held) {
    this.held = held;
  }

  /** Writes a key, and waits through outages for as long as the lock is held. */
  public void put(Bytes key, Bytes value) {
    check(key);
    turn.lock();
    try {
      Result result = Result.KEY_CHANGED;
      while (result == Result.KEY_CHANGED) {
        if (!held.mayWrite()) {
          throw held.notSafe(key + " may not be written");
        }
        try {
          result = replace(key, held.core().holderKeys().get(key), value);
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
    Bytes name = held.name();
    if (key.startsWith(name.plus(Bytes.of("/"))) || key.equals(name.plus(RUNS_SUFFIX))) {
      throw new IllegalArgumentException(
          "the key %s would be part of the queue or the records of lock %s; choose a key such as %s.data/last"
              .formatted(key, name, name));
    }
    if (!held.core().at(key).equals(held.core())) {
      throw new IllegalArgumentException(
          "the key " + key + " belongs to another cluster than lock " + name);
    }
  }

  /**
   * Writes a key if it is still as it was read, so that an attempt which arrives late undoes no
   * later write.
   */
  public Result replace(Bytes key, Optional<KeyEntry> read, Bytes value) {
    TxnResult result =
        held.core()
            .holderKeys()
            .commit(
                Txn.when(
                        Condition.createdAt(held.key(), held.fencingToken()),
                        Condition.modifiedAt(key, read.map(KeyEntry::modRevision).orElse(0L)))
                    .then(new Operation.Put(key, value, 0))
                    .otherwise(Operation.Read.of(KeyRange.of(held.key())))
                    .repeatable());
    if (result.succeeded()) {
      return Result.WRITTEN;
    }
    boolean isHeld =
        result.found(0).entries().stream()
            .anyMatch(own -> own.createRevision() == held.fencingToken());
    return isHeld ? Result.KEY_CHANGED : Result.LOCK_LOST;
  }
}
