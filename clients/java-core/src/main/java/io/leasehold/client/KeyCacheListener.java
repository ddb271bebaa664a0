package io.leasehold.client;

import java.util.List;

/** Receives the contents of a {@link KeyCache}. */
@FunctionalInterface
public interface KeyCacheListener {
  /**
   * Receives all keys in order, initially and whenever one is added, deleted or changed. Exceptions
   * are logged and otherwise ignored.
   */
  void on(List<KeyEntry> entries);
}
