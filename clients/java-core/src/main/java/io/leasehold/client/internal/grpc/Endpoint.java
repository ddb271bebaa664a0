package io.leasehold.client.internal.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

/**
 * Holds one member's address and connection.
 *
 * @param address host and port; with a number appended for the second and further members that a
 *     host name resolves to
 */
public record Endpoint(String address, ManagedChannel channel) {
  /** Separates an address from the member number. */
  static final String NUMBER = " #";

  /**
   * Lets the next call connect again. Otherwise it fails at once, although the member may be back.
   */
  void retryIfFailed() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.enterIdle();
    }
  }

  /** Returns whether this is one of the members that an address resolves to. */
  boolean isBehind(String named) {
    return address.equals(named) || address.startsWith(named + NUMBER);
  }
}
