package io.leasehold.examples;

import io.leasehold.client.KeyEntry;
import io.leasehold.client.LeaseClient;
import java.util.List;

/** Prints the keys under a prefix, at the start and whenever they change. */
public final class WatchKeys {
  public static void main(String[] args) throws InterruptedException {
    try (LeaseClient client = LeaseClient.fromEnvironment().build()) {
      client.cache("workers/", WatchKeys::print);
      Thread.sleep(Long.MAX_VALUE);
    }
  }

  private static void print(List<KeyEntry> workers) {
    System.out.println("workers: " + workers.size());
    for (KeyEntry worker : workers) {
      System.out.println(worker.key().text() + " = " + worker.value().text());
    }
  }
}
