package io.leasehold.examples;

import io.leasehold.client.LeaseClient;

/** Connects to the cluster, and takes a lock. */
public final class Hello {
  public static void main(String[] args) throws InterruptedException {
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.withLock("hello", hold -> System.out.println("got token " + hold.fencingToken()));
    }
  }
}
