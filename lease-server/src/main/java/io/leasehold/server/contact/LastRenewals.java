package io.leasehold.server.contact;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents.EndedLeases;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lease.Renewer;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.auth.Caller;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the last renewal of each lease renewed through this member, including recently ended
 * leases. Also stores other members' reports of expired leases.
 *
 * <p>A live lease stores its own last renewal, see {@link Lease#renewed}. Any thread.
 */
public final class LastRenewals {
  /** Ended leases that are remembered, fewer in a small heap; each takes some 50 bytes. */
  private static final int ENDED_MAX = MemoryPlan.CURRENT.endedLeases();

  /** Maximum expired leases queued for reporting to other members. The excess is not reported. */
  private static final int UNSHARED_MAX = 1000;

  /** Maximum expired leases reported by other members; each takes about 300 bytes. */
  private static final int TOLD_MAX = ENDED_MAX / 8;

  /** A client that renewed more recently than this is not pinged. */
  private static final long PROBE_AFTER_MILLIS = 5000;

  /** How long the result of a ping describes a client. */
  private static final long FINDING_VALID_MILLIS = 15_000;

  private final LeaseTable leases;
  private final NanoClock leaseClock;
  private final WallClock wallClock;
  private final ClientProbers connections;

  /** The last renewals of ended leases, in a ring buffer. */
  @GuardedBy("itself")
  private final List<Ended> ended = new ArrayList<>();

  @GuardedBy("ended")
  private int nextEnded;

  @GuardedBy("ended")
  private final List<Ended> unshared = new ArrayList<>();

  /** Other members' reports, oldest first. */
  @GuardedBy("ended")
  private final Map<Long, LastRenewal> told = new LinkedHashMap<>();

  /**
   * A lease that has ended.
   *
   * @param probe its client's state at that time; null if not probed
   */
  private record Ended(
      long leaseId, long millis, Renewer renewer, @Nullable ConnectionProbe probe) {
    LastRenewal renewal() {
      return new LastRenewal(
          leaseId,
          millis,
          renewer.client(),
          probe != null
              ? probe.finding()
              : connectionOf(renewer) == null
                  ? ClientProber.Finding.UNOBSERVED
                  : ClientProber.Finding.NOTHING,
          "");
    }
  }

  /**
   * @param leaseClock by which leases last
   */
  public LastRenewals(
      LeaseTable leases, NanoClock leaseClock, WallClock wallClock, ClientProbers connections) {
    this.leases = leases;
    this.leaseClock = leaseClock;
    this.wallClock = wallClock;
    this.connections = connections;
  }

  /** Returns the client record that leases store when this caller renews them. */
  public Renewer renewer(Caller caller) {
    return new ConnectedRenewer(caller.identity(), connections.find(caller.address()));
  }

  /**
   * Records renewals answered by another member or through the log.
   *
   * @param positions indexes into {@code leaseIds}
   * @param ttlMillis TTL for each position; 0 if there is no such lease
   */
  public void note(Renewer by, long[] leaseIds, int[] positions, long[] ttlMillis) {
    int moment = Renewer.moment(leaseClock.nanoTime());
    for (int i = 0; i < positions.length; i++) {
      Lease lease = ttlMillis[i] > 0 ? leases.get(leaseIds[positions[i]]) : null;
      if (lease != null) {
        lease.renewed(by, moment);
      }
    }
  }

  /** Retains the last renewals of ended leases, and probes silent clients. */
  public void ended(EndedLeases ends) {
    long wallMillis = wallClock.millis();
    long leaseNanos = leaseClock.nanoTime();
    for (Lease lease : ends.leases()) {
      Renewer renewer = lease.renewer();
      if (renewer != null) {
        long millis = wallMillis - Renewer.millisSince(lease.renewedAt(), leaseNanos);
        ClientProber connection = connectionOf(renewer);
        ConnectionProbe probe =
            connection != null && ends.cause() == EndCause.EXPIRED ? connection.probe() : null;
        remember(
            new Ended(lease.id(), millis, renewer, probe), probe != null && lease.mayHaveKeys());
      }
    }
  }

  /** Returns whether any of the leases was renewed through this member. Any thread. */
  public static boolean wasAnyRenewed(EndedLeases ends) {
    for (Lease lease : ends.leases()) {
      if (lease.renewer() != null) {
        return true;
      }
    }
    return false;
  }

  private void remember(Ended lease, boolean isToBeShared) {
    synchronized (ended) {
      if (isToBeShared && unshared.size() < UNSHARED_MAX) {
        unshared.add(lease);
      }
      if (ended.size() < ENDED_MAX) {
        ended.add(lease);
      } else {
        ended.set(nextEnded, lease);
        nextEnded = (nextEnded + 1) % ENDED_MAX;
      }
    }
  }

  /** Returns whether {@link #takeExpired} has something to return, now or soon. */
  public boolean hasExpired() {
    synchronized (ended) {
      return !unshared.isEmpty();
    }
  }

  /**
   * Returns the last renewals of leases that had keys and have expired since the last call, as soon
   * as their clients' state is known.
   */
  public List<LastRenewal> takeExpired() {
    List<LastRenewal> expired = new ArrayList<>();
    synchronized (ended) {
      for (Iterator<Ended> all = unshared.iterator(); all.hasNext(); ) {
        Ended lease = all.next();
        if (lease.probe() == null || lease.probe().isDone()) {
          expired.add(lease.renewal());
          all.remove();
        }
      }
    }
    return expired;
  }

  /** Stores another member's report of an expired lease. */
  public void remember(LastRenewal renewal) {
    synchronized (ended) {
      LastRenewal known = told.remove(renewal.leaseId());
      told.put(
          renewal.leaseId(), known != null && known.millis() > renewal.millis() ? known : renewal);
      if (told.size() > TOLD_MAX) {
        Iterator<Long> oldest = told.keySet().iterator();
        oldest.next();
        oldest.remove();
      }
    }
  }

  /**
   * Returns the last renewal of a lease known to this member; null if none. Unless it is recent,
   * probes the client; a call a second later includes the result.
   */
  public @Nullable LastRenewal find(long leaseId) {
    Lease lease = leases.get(leaseId);
    Renewer renewer = lease == null ? null : lease.renewer();
    if (lease != null && renewer != null) {
      ClientProber connection = connectionOf(renewer);
      long ageMillis = Renewer.millisSince(lease.renewedAt(), leaseClock.nanoTime());
      if (connection != null && ageMillis > Math.min(PROBE_AFTER_MILLIS, lease.ttlMillis() / 2)) {
        connection.probe();
      }
      return new LastRenewal(
          leaseId, millisOf(lease), renewer.client(), currentFinding(connection, ageMillis), "");
    }
    Ended latest = null;
    LastRenewal other;
    synchronized (ended) {
      other = told.get(leaseId);
      for (Ended candidate : ended) {
        boolean isLater = latest == null || candidate.millis() > latest.millis();
        latest = candidate.leaseId() == leaseId && isLater ? candidate : latest;
      }
    }
    return latest == null || (other != null && other.millis() > latest.millis())
        ? other
        : latest.renewal();
  }

  /** Ignores the result of a ping that is old, or older than the last renewal. */
  private ClientProber.Finding currentFinding(
      @Nullable ClientProber connection, long renewalAgeMillis) {
    if (connection == null) {
      return ClientProber.Finding.UNOBSERVED;
    }
    ClientProber.Finding finding = connection.finding();
    boolean isCurrent =
        finding.state() == ConnectionState.CLOSED
            || wallClock.millis() - finding.millis()
                <= Math.min(renewalAgeMillis, FINDING_VALID_MILLIS);
    return isCurrent ? finding : ClientProber.Finding.NOTHING;
  }

  /**
   * Returns live leases whose last renewal through this member came over a connection that is now
   * closed. Visits all leases.
   */
  public List<Long> disconnected(int most) {
    List<Long> found = new ArrayList<>();
    long nowNanos = leaseClock.nanoTime();
    leases.forEach(
        lease -> {
          Renewer renewer = lease.renewer();
          ClientProber connection = renewer == null ? null : connectionOf(renewer);
          // A lease that has outlived this renewal is renewed through another member.
          if (found.size() < most
              && connection != null
              && connection.finding().state() == ConnectionState.CLOSED
              && Renewer.millisSince(lease.renewedAt(), nowNanos) < lease.ttlMillis()) {
            found.add(lease.id());
          }
        });
    return found;
  }

  private long millisOf(Lease lease) {
    return wallClock.millis() - Renewer.millisSince(lease.renewedAt(), leaseClock.nanoTime());
  }

  private static @Nullable ClientProber connectionOf(Renewer renewer) {
    return renewer instanceof ConnectedRenewer connected ? connected.connection() : null;
  }
}
