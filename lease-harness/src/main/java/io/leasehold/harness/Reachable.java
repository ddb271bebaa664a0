package io.leasehold.harness;

import io.grpc.ManagedChannel;

/** Provides a client's view of a member: a connection, and whether it is worth trying. */
public interface Reachable {
  boolean isRunning();

  ManagedChannel channel();
}
