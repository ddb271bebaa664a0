package io.leasehold.server.auth;

import io.leasehold.core.key.KeyView;
import io.leasehold.server.call.EtcdError;
import java.util.function.Consumer;

/**
 * Runs permission checks on a read view of this member's keys, on threads that may block on the
 * disk.
 */
@FunctionalInterface
public interface KeyViewExecutor {
  /**
   * Runs a reader on a view of its own.
   *
   * @param failed called when it cannot run
   */
  void read(Consumer<KeyView> reader, Consumer<EtcdError> failed);
}
