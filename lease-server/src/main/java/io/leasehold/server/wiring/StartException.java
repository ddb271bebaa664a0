package io.leasehold.server.wiring;

import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;

/** Reports why the member cannot start. The message is one line for the operator. */
public final class StartException extends Exception {
  private static final long serialVersionUID = 1;

  private final FatalError.Kind kind;

  public StartException(String message) {
    this(FatalError.of(message));
  }

  public StartException(FatalError error) {
    super(error.line(), error.cause(), false, false);
    this.kind = error.kind();
  }

  /** Returns the error with which the member stops. */
  public FatalError error() {
    return new FatalError(kind, Exceptions.message(this), getCause());
  }
}
