package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Entry.Held;
import java.util.Comparator;
import java.util.List;

/**
 * Checks what the Java client told its users over all traces of a run: a lock has one holder at a
 * time, and each holder has a larger token than all before it.
 */
public final class Holds {
  private Holds() {}

  /**
   * The start of a trace.
   *
   * @param trustedUntilNanos until then a holder from before may trust its lease
   * @param hasPredecessor false for a cluster that began empty, whose tokens begin again
   */
  public record Beginning(long atNanos, long trustedUntilNanos, boolean hasPredecessor) {
    private boolean separates(Held earlier, Held later) {
      return earlier.fromNanos() <= atNanos && atNanos <= later.fromNanos();
    }
  }

  public static List<Verdict> judge(List<Held> holds, List<Beginning> beginnings) {
    Findings holders = new Findings(Property.ONE_HOLDER);
    Findings tokens = new Findings(Property.GROWING_TOKENS);
    List<Held> sorted = holds.stream().sorted(Comparator.comparingLong(Held::fromNanos)).toList();
    for (int i = 0; i < sorted.size(); i++) {
      Held later = sorted.get(i);
      for (Held earlier : sorted.subList(0, i)) {
        if (!earlier.lock().equals(later.lock())) {
          continue;
        }
        List<Beginning> between =
            beginnings.stream().filter(each -> each.separates(earlier, later)).toList();
        long bothUntilNanos = Math.min(earlier.toNanos(), later.toNanos());
        if (later.fromNanos() < earlier.toNanos()
            && between.stream().noneMatch(each -> bothUntilNanos <= each.trustedUntilNanos())) {
          holders.violated(
              "%s had two holders: %s, and %s".formatted(later.lock(), earlier, later),
              earlier,
              later);
        }
        if (later.token() <= earlier.token()
            && between.stream().allMatch(Beginning::hasPredecessor)) {
          tokens.violated(
              "%s went to %s, after %s".formatted(later.lock(), later, earlier), earlier, later);
        }
      }
    }
    holders.figure("holds", holds.size());
    return List.of(holders.verdict(), tokens.verdict());
  }
}
