package io.leasehold.cluster;

import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Read;
import io.leasehold.harness.Conditions;
import java.util.Comparator;
import java.util.List;

/** Reads the keys of holders and waiters. */
final class LockQueues {
  private LockQueues() {}

  /** Returns the lease of each key under a prefix, from the oldest key to the newest. */
  static List<Long> leasesByAge(LeaseClient client, String prefix) {
    return client.keys().read(Read.of(KeyRange.prefix(prefix))).entries().stream()
        .sorted(Comparator.comparingLong(entry -> entry.createRevision()))
        .map(entry -> entry.leaseId())
        .toList();
  }

  static void awaitKeys(LeaseClient client, String prefix, int count) {
    Conditions.await(
        count + " keys under '" + prefix + "'",
        ExampleRunner.SOON,
        () -> client.keys().getPrefix(prefix).size() == count);
  }
}
