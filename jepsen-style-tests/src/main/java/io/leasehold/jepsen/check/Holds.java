package io.leasehold.jepsen.check;

import java.util.Comparator;
import java.util.List;

/**
 * Checks what the Java client told its users over all histories of a run: a lock has one holder at
 * a time, and each holder has a larger token than all before it.
 */
public final class Holds {
  private Holds() {}

  /** The time in which a client's {@code isHeld} was true. */
  public record Hold(String lock, String client, long token, long fromNanos, long toNanos) {
    @Override
    public String toString() {
      return "%s with token %d from %.3f to %.3f s"
          .formatted(client, token, fromNanos / 1e9, toNanos / 1e9);
    }
  }

  /**
   * The start of a history.
   *
   * @param trustedUntilNanos until then a holder from before may trust its lease
   * @param hasPredecessor false for a cluster that began empty, whose tokens begin again
   */
  public record Beginning(long atNanos, long trustedUntilNanos, boolean hasPredecessor) {
    private boolean separates(Hold earlier, Hold later) {
      return earlier.fromNanos() <= atNanos && atNanos <= later.fromNanos();
    }
  }

  public static List<Verdict> judge(List<Hold> holds, List<Beginning> beginnings) {
    Findings holders = new Findings(Property.ONE_HOLDER);
    Findings tokens = new Findings(Property.GROWING_TOKENS);
    List<Hold> sorted = holds.stream().sorted(Comparator.comparingLong(Hold::fromNanos)).toList();
    for (int i = 0; i < sorted.size(); i++) {
      Hold later = sorted.get(i);
      for (Hold earlier : sorted.subList(0, i)) {
        if (!earlier.lock().equals(later.lock())) {
          continue;
        }
        List<Beginning> between =
            beginnings.stream().filter(each -> each.separates(earlier, later)).toList();
        long bothUntilNanos = Math.min(earlier.toNanos(), later.toNanos());
        if (later.fromNanos() < earlier.toNanos()
            && between.stream().noneMatch(each -> bothUntilNanos <= each.trustedUntilNanos())) {
          holders.violated(
              "%s had two holders: %s, and %s".formatted(later.lock(), earlier, later));
        }
        if (later.token() <= earlier.token()
            && between.stream().allMatch(Beginning::hasPredecessor)) {
          tokens.violated("%s went to %s, after %s".formatted(later.lock(), later, earlier));
        }
      }
    }
    holders.figure("holds", holds.size());
    return List.of(holders.verdict(), tokens.verdict());
  }
}
