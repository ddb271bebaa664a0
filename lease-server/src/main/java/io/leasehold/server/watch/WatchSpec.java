package io.leasehold.server.watch;

import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;

/**
 * Describes what a watcher wants: its keys, its first revision and its options.
 *
 * @param startRevision the first revision wanted; 0 means from now on
 * @param wantsPrevious events include the previous key value
 * @param wantsProgress an idle watcher gets periodic progress notifications
 * @param mayFragment a large message may be split into several
 */
public record WatchSpec(
    KeyBounds range,
    long startRevision,
    boolean wantsPuts,
    boolean wantsDeletes,
    boolean wantsPrevious,
    boolean wantsProgress,
    boolean mayFragment) {

  /** Returns a spec for all changes of a range, without options. */
  public static WatchSpec of(KeyBounds range, long startRevision) {
    return new WatchSpec(range, startRevision, true, true, false, false, false);
  }

  boolean wants(KeyEvent event) {
    return event instanceof KeyEvent.Put ? wantsPuts : wantsDeletes;
  }
}
