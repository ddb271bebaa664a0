package io.leasehold.raft;

import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import java.util.List;

/**
 * Observes the log entries that this member applies, with their outcomes, so that waiting requests
 * can be answered. Called on the apply thread, in the order of the log; must not block.
 */
public interface EntryListener {
  /**
   * An entry was applied, and its changes are readable. No entry of an earlier term follows.
   *
   * @param outcomes the result of each command, in order
   */
  void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes);

  /**
   * A snapshot has replaced the state, so that the outcomes of the entries in it are not known. No
   * entry of an earlier term follows.
   */
  void skipped(long term);

  /** Ignores all entries. */
  EntryListener NONE =
      new EntryListener() {
        @Override
        public void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes) {}

        @Override
        public void skipped(long term) {}
      };
}
