package io.leasehold.client;

import io.leasehold.client.internal.lock.HeldKey;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/**
 * Gives the work of {@link LeaseClient#withLocks} the holds of its locks. It iterates in the order
 * in which the locks were taken. Any thread.
 */
public final class Holds implements Iterable<Hold> {
  private final SortedMap<Bytes, Hold> byName = new TreeMap<>();

  Holds(List<HeldKey> keys) {
    keys.forEach(key -> byName.put(key.exclusiveName(), Hold.withOwnLease(key)));
  }

  /**
   * Returns the hold of one lock, which has that lock's fencing token.
   *
   * @throws IllegalArgumentException if the call has not taken a lock of this name
   */
  public Hold get(String name) {
    Hold hold = byName.get(Bytes.of(name));
    if (hold == null) {
      throw new IllegalArgumentException("lock " + name + " is not among " + byName.keySet());
    }
    return hold;
  }

  @Override
  public Iterator<Hold> iterator() {
    return all().iterator();
  }

  List<Hold> all() {
    return List.copyOf(byName.values());
  }

  /**
   * Checks all locks, as {@link Hold#requireHeld} checks one.
   *
   * @throws LeaseLostException if any of the locks is lost, or has been at risk
   */
  public void requireHeld() {
    first().requireHeld();
  }

  /** Returns a future that completes when {@link Hold#atRisk} does for any of the locks. */
  public CompletableFuture<Void> atRisk() {
    return first().atRisk();
  }

  /** Each hold of a call also reports the stops of the others. */
  private Hold first() {
    return byName.values().iterator().next();
  }

  /**
   * Runs a transaction like {@link Hold#transaction(DataSource, TransactionTask)}, with the fences
   * of all locks. It raises them in the order of the locks, and rolls back if any lock was at risk.
   */
  public <E extends Exception> void transaction(
      DataSource database, TransactionTask<Connection, E> work) throws SQLException, E {
    transaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a transaction like {@link #transaction(DataSource, TransactionTask)}, through an adapter.
   */
  public <T, E extends Exception> void transaction(
      TransactionAdapter<T> database, TransactionTask<T, E> work) throws SQLException, E {
    database.run(all(), work);
  }

  /**
   * Runs a transaction like {@link #transaction(DataSource, TransactionTask)}, and returns the
   * work's result.
   */
  public <R, E extends Exception> R callInTransaction(
      DataSource database, TransactionWork<Connection, R, E> work) throws SQLException, E {
    return callInTransaction(TransactionAdapter.of(database), work);
  }

  /**
   * Runs a transaction like {@link #transaction(TransactionAdapter, TransactionTask)}, and returns
   * the work's result.
   */
  public <T, R, E extends Exception> R callInTransaction(
      TransactionAdapter<T> database, TransactionWork<T, R, E> work) throws SQLException, E {
    return database.call(all(), work);
  }
}
