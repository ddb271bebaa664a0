package io.leasehold.raft;

/** Describes exceptions in messages for the operator. */
public final class Exceptions {
  private Exceptions() {}

  /** Returns the exception's message, or its class name if it has no message. */
  public static String message(Throwable exception) {
    String message = exception.getMessage();
    return message == null || message.isBlank() ? exception.getClass().getName() : message;
  }
}
