package io.leasehold.spring.boot.internal.health;

import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RefusedException;
import io.leasehold.client.UnavailableException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Checks whether the cluster is available to this application, for the health indicators of both
 * Spring Boot versions. Thread-safe.
 */
public final class ClusterCheck {
  /** Longer than an election, and shorter than the timeout of health probes. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final Bytes KEY = Bytes.of("health");

  private final LeaseClient client;

  /** Checks the cluster of a client. */
  public ClusterCheck(LeaseClient client) {
    this.client = client;
  }

  /**
   * Reads a key, for which the cluster needs a leader and a majority.
   *
   * @return how many leases the client keeps
   * @throws UnavailableException if no member answers within 2 s
   */
  public Map<String, Object> run() throws InterruptedException {
    try {
      client.keys().getAsync(KEY).get(PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new UnavailableException("no member has answered within " + PATIENCE, e);
    } catch (ExecutionException e) {
      // A refusal is an answer, too.
      if (!(e.getCause() instanceof RefusedException)) {
        throw new UnavailableException("the cluster does not serve", e.getCause());
      }
    }
    return Map.of("leasesKept", client.statistics().leasesKept());
  }
}
