package io.leasehold.core.state;

import java.util.Map;
import java.util.Optional;

/**
 * Holds a member's state hashes at some log indexes, and compares them with another member's (rule
 * S10). Immutable.
 *
 * @param incarnation the ID of the log that the indexes belong to
 */
public record HashSamples(long incarnation, Map<Long, Long> byIndex) {
  /** The hashes of two members after the same log entry. */
  public record Pair(long index, long ownHash, long otherHash) {
    public boolean differs() {
      return ownHash != otherHash;
    }
  }

  public HashSamples {
    byIndex = Map.copyOf(byIndex);
  }

  /** Returns the hashes at the latest index that both members have sampled, if there is one. */
  public Optional<Pair> latestCommon(HashSamples other) {
    if (incarnation != other.incarnation) {
      return Optional.empty();
    }
    Pair latest = null;
    for (Map.Entry<Long, Long> own : byIndex.entrySet()) {
      Long otherHash = other.byIndex.get(own.getKey());
      if (otherHash != null && (latest == null || own.getKey() > latest.index())) {
        latest = new Pair(own.getKey(), own.getValue(), otherHash);
      }
    }
    return Optional.ofNullable(latest);
  }
}
