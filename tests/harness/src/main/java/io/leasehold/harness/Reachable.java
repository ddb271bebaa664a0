package io.leasehold.harness;

import io.grpc.ManagedChannel;

/** Gives a test client a connection to a member, and tells whether the member is running. */
public interface Reachable {
  boolean isRunning();

  ManagedChannel channel();
}
