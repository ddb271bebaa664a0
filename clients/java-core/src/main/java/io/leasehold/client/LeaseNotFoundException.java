package io.leasehold.client;

import org.jspecify.annotations.Nullable;

/** Reports that a lease has ended or never existed. */
public final class LeaseNotFoundException extends RefusedException {
  private static final long serialVersionUID = 1;

  public LeaseNotFoundException(String message, @Nullable Throwable cause) {
    super("NOT_FOUND", message, cause);
  }
}
