package io.leasehold.jepsen.history;

/** Classifies an operation's outcome as the client knows it. */
public enum Result {
  /** It was executed, and the response was received. */
  OK,
  /** It was certainly not executed. */
  FAIL,
  /** Unknown: it may have been executed, may never be, or may be later. */
  INFO
}
