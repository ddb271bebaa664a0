package io.leasehold.core.command;

/**
 * Identifies a client request across the cluster, so that its member finds the outcome in the log
 * and the leader drops duplicates.
 *
 * @param member ID of the member that received the request
 * @param start random number that this member drew when its process started
 * @param number counts the requests of that process
 */
public record RequestId(long member, long start, long number) {
  /** Stands for no request: the lessor and the members propose without one. */
  public static final RequestId NONE = new RequestId(0, 0, 0);
}
