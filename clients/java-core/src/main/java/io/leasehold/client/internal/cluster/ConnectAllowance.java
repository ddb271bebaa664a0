package io.leasehold.client.internal.cluster;

import java.time.Duration;

/**
 * Allows each wait for a lock the request timeout until the cluster has answered an acquire,
 * because the client may still be connecting. Any thread.
 */
public final class ConnectAllowance {
  private volatile Duration time;

  ConnectAllowance(Duration requestTimeout) {
    time = requestTimeout;
  }

  /** Returns the least time for which a wait expects its first response. */
  public Duration time() {
    return time;
  }

  /** Notes that the cluster has answered an acquire. */
  public void end() {
    time = Duration.ZERO;
  }
}
