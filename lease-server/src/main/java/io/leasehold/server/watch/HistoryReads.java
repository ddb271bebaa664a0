package io.leasehold.server.watch;

import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import java.util.function.Consumer;

/**
 * Opens views of the committed keys and their history, from which watchers that are behind catch
 * up.
 */
@FunctionalInterface
public interface HistoryReads {
  /**
   * Opens a point-in-time view, to be closed by the caller. Any thread; does not block, but reading
   * does, on the disk.
   *
   * @throws RuntimeException when the storage fails or is closed
   */
  KeyReadTransaction open();

  /** Opens a view, hands it to the action and closes it. Any thread; blocks on disk. */
  default void read(Consumer<KeyView> action) {
    try (KeyReadTransaction view = open()) {
      action.accept(view);
    }
  }
}
