package io.leasehold.jepsen.life;

import java.time.Duration;
import java.util.List;

/**
 * Holds the settings that all members of a run share.
 *
 * @param checkpointsSoon whether a lease gets a checkpoint between two timely renewals
 */
record Settings(List<String> flags, Duration electionTimeout, boolean checkpointsSoon) {
  private static final Settings DEFAULTS = new Settings(List.of(), Duration.ofSeconds(1), false);

  /** Draws the settings of a run; a third of the runs have all defaults. */
  static Settings draw(Journal journal) {
    if (journal.below(3) == 0) {
      return DEFAULTS;
    }
    boolean checkpointsSoon = journal.chance(0.5);
    return new Settings(
        List.of(
            "--heartbeat-interval=50",
            "--election-timeout=500",
            "--snapshot-count=" + journal.any(List.of(10, 10, 15, 50, 10_000)),
            "--lease-checkpoint-interval=" + (checkpointsSoon ? "1s" : "60s")),
        Duration.ofMillis(500),
        checkpointsSoon);
  }

  Duration elections(int count) {
    return electionTimeout.multipliedBy(count);
  }

  @Override
  public String toString() {
    return flags.isEmpty() ? "default settings" : String.join(" ", flags);
  }
}
