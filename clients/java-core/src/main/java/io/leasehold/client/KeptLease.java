package io.leasehold.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Represents a lease that the client renews until this is closed or the lease is lost.
 *
 * <p>All queries are local and read {@link LeaseClock} when called. After a process pause or
 * machine suspension, the first query finds the lease lost, whether or not an event was delivered.
 *
 * <p>Only the client implements this: methods will be added.
 */
public interface KeptLease extends AutoCloseable {
  /** Returns the lease's ID. */
  long id();

  /** Returns the lease's current state, as the client knows it. */
  LeaseState state();

  /** Returns how long the lease is guaranteed to last if no renewal succeeds; zero if lost. */
  Duration remaining();

  /** Returns why the lease was lost; empty if it is not lost. */
  Optional<LossReason> lossReason();

  /** Stops renewing the lease. It lives on in the cluster until its TTL is over. */
  @Override
  void close();
}
