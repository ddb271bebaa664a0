package io.leasehold.server.route;

/** Lists the states of a {@link CommandRequest}. {@link PendingCommands} makes all transitions. */
enum CommandState {
  /** Has no open attempt: it is new, or its last attempt was certainly not applied. */
  READY,
  /** Waits in the queue, because too many attempts are open. */
  QUEUED,
  /** Is still in the queue, and its turn has come. */
  ADMITTED,
  /** Was sent once under its number, so a refusal proves that it was not appended. */
  SENT,
  /**
   * May have been appended, and no answer is on its way: the stream broke, or a copy was refused.
   */
  IN_DOUBT,
  /** Was sent again under its number, so a refusal proves nothing about the other copies. */
  RESENT,
  /** Is never sent again. Its answer may not have been delivered yet. */
  DECIDED
}
