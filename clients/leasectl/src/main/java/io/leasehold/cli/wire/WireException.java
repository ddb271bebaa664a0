package io.leasehold.cli.wire;

import io.grpc.Status;
import io.leasehold.client.internal.grpc.Failures;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Reports a request that succeeded at no member. The message is one line. */
public final class WireException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Status.Code code;

  WireException(Status.Code code, String message) {
    this(code, message, null);
  }

  WireException(Status.Code code, String message, @Nullable Throwable cause) {
    super(message, cause, false, false);
    this.code = code;
  }

  static WireException of(Status status) {
    return new WireException(status.getCode(), text(status), status.getCause());
  }

  /** Returns what a status says, in one line. */
  static String text(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED
        && !String.valueOf(status.getDescription()).startsWith("etcdserver: ")) {
      // gRPC describes its own timers.
      return "timed out";
    }
    for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof OutOfMemoryError) {
        return "leasectl has too little memory for the answer; read fewer keys with --limit, or run it on a larger machine";
      }
    }
    String text = Failures.text(status);
    return text.equals(Failures.UNKNOWN_HOST) ? "unknown host" : text;
  }

  /** Returns this failure with what the user can do about it. */
  public WireException withAdvice(String advice) {
    return new WireException(code, getMessage() + "; " + advice, getCause());
  }

  public Status.Code code() {
    return code;
  }

  /** Returns whether no connection could be made, as opposed to a member that refused or hangs. */
  public boolean isUnreachable() {
    for (Throwable cause = getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof ConnectException
          || cause instanceof NoRouteToHostException
          || cause instanceof UnknownHostException) {
        return true;
      }
    }
    return false;
  }
}
