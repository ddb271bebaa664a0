package io.leasehold.raft.jraft.snapshot;

import java.io.IOException;

/** Reports that the leader's own copy of a snapshot file is missing or damaged. */
final class DamagedSourceException extends IOException {
  private static final long serialVersionUID = 1;

  DamagedSourceException(String message) {
    super(message);
  }
}
