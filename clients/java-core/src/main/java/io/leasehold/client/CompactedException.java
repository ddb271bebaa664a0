package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/** Reports that the requested revision has been compacted. */
public final class CompactedException extends RefusedException {
  private static final long serialVersionUID = 1;

  public CompactedException(String message, @Nullable Throwable cause) {
    super("OUT_OF_RANGE", message, cause);
  }
}
