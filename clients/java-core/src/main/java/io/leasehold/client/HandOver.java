package io.leasehold.client;

import io.leasehold.client.internal.grpc.GrpcHandOvers;
import java.time.Duration;

/**
 * Builds a request that asks a lock's holder to release it, or an election's leader to resign. Send
 * it with {@link #request}. Not thread-safe.
 */
public final class HandOver {
  private final GrpcHandOvers cluster;
  private final Bytes name;
  private String reason = "";
  private String to = "";
  private long withinMillis;
  private long token;

  HandOver(GrpcHandOvers cluster, Bytes name) {
    this.cluster = cluster;
    this.name = name;
  }

  /** Sets the text that the holder and operators see; at most 256 bytes. */
  public HandOver reason(String text) {
    reason = text;
    return this;
  }

  /**
   * Chooses the next holder among the waiters, by its value, client name or hexadecimal lease ID.
   */
  public HandOver to(String candidate) {
    to = candidate;
    return this;
  }

  /**
   * Sets a deadline. If the holder misses it, the cluster stops renewing the holder's lease, which
   * then expires with all its locks. The caller needs permission to revoke that lease.
   *
   * @throws IllegalArgumentException if the time is not positive
   */
  public HandOver within(Duration most) {
    withinMillis = Priority.positiveMillis(most);
    return this;
  }

  /**
   * Asks only the holder that has this fencing token. Such a request is repeated if its response is
   * lost.
   */
  public HandOver token(long fencingToken) {
    token = fencingToken;
    return this;
  }

  /**
   * Sends the request, and returns once it is recorded; the holder may take longer to release.
   *
   * @throws RefusedException if the name is not held, the waiter or the deadline cannot be
   *     honoured, or the cluster is etcd
   * @throws OutcomeUnknownException if the response was lost
   */
  public HandOverResult request() {
    return cluster.request(name, token, reason, to, withinMillis);
  }
}
