package io.leasehold.cli.command;

import io.leasehold.backup.Restore;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.core.command.Command;
import io.leasehold.core.state.LockDelay;
import io.leasehold.core.text.Words;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads and reports how a restored or recovered cluster begins. Stateless. */
final class NewClusterStart {
  private static final String LOCK_DELAY = "lock-delay";

  private NewClusterStart() {}

  static Flag lockDelayFlag() {
    return Flag.duration(
        LOCK_DELAY,
        "",
        "how long the new cluster grants no lock; by default the longest TTL of a lock in the data, and at least 60s");
  }

  /** Returns null for the default. */
  static @Nullable Duration lockDelay(Flags flags) {
    if (!flags.has(LOCK_DELAY)) {
      return null;
    }
    Duration delay = flags.duration(LOCK_DELAY);
    if (delay.isNegative() || delay.toMillis() > Command.TTL_MAX_MILLIS) {
      throw CommandException.badArguments(
          "invalid --lock-delay " + flags.text(LOCK_DELAY) + ": give a TTL such as 90s, or 0s");
    }
    return Duration.ofMillis(delay.toMillis());
  }

  static String describe(Restore.Result result) {
    String revisions =
        "Revisions and fencing tokens will continue at about %s.\n"
            .formatted(Words.number(result.nextRevision()));
    if (result.lockDelay().isZero()) {
      return revisions + "The cluster will grant locks at once.\n";
    }
    return revisions
        + """
        The cluster will grant no lock for its first %s, so that former holders have time to stop.
        To end that delay early, run: leasectl lease revoke %x
        """
            .formatted(
                Words.count(result.lockDelay().plusMillis(999).toSeconds(), "second"),
                LockDelay.LEASE_ID);
  }
}
