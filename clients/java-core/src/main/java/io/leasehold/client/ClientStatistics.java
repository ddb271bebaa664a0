package io.leasehold.client;

import java.time.Duration;
import java.util.Map;

/**
 * Holds a client's lease and renewal counters.
 *
 * @param leasesKept how many leases it keeps alive now
 * @param renewalsSent how many renewals were sent
 * @param renewalsAnswered how many of them were answered in time
 * @param renewalRoundTrips the total round-trip time of those renewals
 * @param streamsOpened how many renewal streams the client has opened since it started
 * @param leasesLost how many leases were lost, by reason; closed and released leases do not count
 */
public record ClientStatistics(
    int leasesKept,
    long renewalsSent,
    long renewalsAnswered,
    Duration renewalRoundTrips,
    long streamsOpened,
    Map<LossReason, Long> leasesLost) {
  public ClientStatistics {
    leasesLost = Map.copyOf(leasesLost);
  }
}
