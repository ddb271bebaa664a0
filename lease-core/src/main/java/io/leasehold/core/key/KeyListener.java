package io.leasehold.core.key;

import java.util.List;

/** Observes changes of keys as they are applied. Called on the apply thread; must not block. */
public interface KeyListener {
  /** Ignores all changes. */
  KeyListener NONE =
      new KeyListener() {
        @Override
        public void changed(long revision, List<KeyEvent> events) {}

        @Override
        public void deletedAttached(long revision, long leaseId) {}

        @Override
        public void compacted(long revision) {}
      };

  /**
   * The keys changed at {@code revision}: called once for each revision, in order, when its changes
   * are written and before they are committed.
   */
  void changed(long revision, List<KeyEvent> events);

  /**
   * The keys attached to a lease were deleted at {@code revision}, and there are so many that they
   * are not listed: called instead of {@link #changed} for this revision. The keys can be read from
   * history.
   */
  void deletedAttached(long revision, long leaseId);

  /** History before {@code revision} is gone. */
  void compacted(long revision);

  /** The revision has risen to this one without a change. Called after {@link #compacted}. */
  default void skippedTo(long revision) {}

  /** The rule for locks has changed, so a waiter may hold although no key has changed. */
  default void admissionChanged() {}

  /**
   * The key space was replaced by one at {@code revision} without reporting the changes, so the
   * listener must read it again. Called in order with the other methods.
   */
  default void reset(long revision) {}
}
