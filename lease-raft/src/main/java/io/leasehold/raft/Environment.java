package io.leasehold.raft;

import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.net.PeerRoutes;
import io.leasehold.raft.time.BootTimeClock;
import io.leasehold.raft.time.SecureRandomSource;
import io.leasehold.raft.time.SystemWallClock;
import io.leasehold.raft.time.WallClock;

/**
 * Provides a member with its clocks, its random numbers and the routes to other members. Any
 * thread.
 *
 * @param clock times failure detection between members and call timeouts
 * @param leaseClock times leases. It never goes backwards. It may run ahead of {@code clock}, or
 *     pause and catch up, since their instants are never compared
 * @param wallClock times the expiry of auth tokens
 */
public record Environment(
    NanoClock clock,
    NanoClock leaseClock,
    WallClock wallClock,
    RandomSource random,
    PeerRoutes routes) {

  /** Returns an environment with the system's wall clock. */
  public Environment(
      NanoClock clock, NanoClock leaseClock, RandomSource random, PeerRoutes routes) {
    this(clock, leaseClock, new SystemWallClock(), random, routes);
  }

  /** Returns the environment of a member that has a process to itself. */
  public static Environment ofProcess() {
    NanoClock clock = new BootTimeClock();
    return new Environment(clock, clock, new SecureRandomSource(), PeerRoutes.DIRECT);
  }
}
