package io.leasehold.core.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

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
    return common(other).stream().max(Comparator.comparingLong(Pair::index));
  }

  /**
   * Returns the first index at which both members have sampled different hashes. It is empty unless
   * their latest common sample differs too.
   */
  public OptionalLong differsSince(HashSamples other) {
    if (latestCommon(other).filter(Pair::differs).isEmpty()) {
      return OptionalLong.empty();
    }
    return common(other).stream().filter(Pair::differs).mapToLong(Pair::index).min();
  }

  private List<Pair> common(HashSamples other) {
    List<Pair> pairs = new ArrayList<>();
    for (Map.Entry<Long, Long> own : byIndex.entrySet()) {
      Long otherHash = other.byIndex.get(own.getKey());
      if (otherHash != null && incarnation == other.incarnation) {
        pairs.add(new Pair(own.getKey(), own.getValue(), otherHash));
      }
    }
    return pairs;
  }
}
