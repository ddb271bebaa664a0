package io.leasehold.raft;

/** Reports why a member cannot start and what to do, in one line. Nothing was destroyed. */
public class RaftStartException extends Exception {
  private static final long serialVersionUID = 1;

  private final FatalError.Kind kind;

  public RaftStartException(String message) {
    this(FatalError.Kind.EXPECTED, message);
  }

  public RaftStartException(FatalError.Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public RaftStartException(String message, Throwable cause) {
    super(message, cause);
    this.kind = FatalError.Kind.EXPECTED;
  }

  /** Returns the error with which the member stops. */
  public FatalError error() {
    return new FatalError(kind, Exceptions.message(this), getCause());
  }
}
