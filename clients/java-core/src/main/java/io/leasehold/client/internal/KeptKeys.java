package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the registrations that keep each key of a client, and refuses other writes of those keys.
 * Any thread.
 */
public final class KeptKeys {
  private final Map<Bytes, Integer> keepers = new ConcurrentHashMap<>();

  public void add(Bytes key) {
    keepers.merge(key, 1, Integer::sum);
  }

  public void remove(Bytes key) {
    keepers.computeIfPresent(key, (same, count) -> count == 1 ? null : count - 1);
  }

  public void requireNotKept(Bytes key) {
    if (keepers.containsKey(key)) {
      throw new IllegalArgumentException(
          "this client keeps the key "
              + key
              + ", and a put would take it off its lease; use Registration.update");
    }
  }
}
