package io.leasehold.client.internal.protocol;

import io.leasehold.client.LeaseNotFoundException;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.UnavailableException;

/** Lists how a step of an acquisition ends. */
public enum Outcome {
  /** The step has succeeded. For an acquire, the key holds the lock. */
  DONE,
  /** The lock is not free, and the request did not wait. */
  TAKEN,
  /** The key was deleted in the queue. */
  KEY_LOST,
  LEASE_LOST,
  /** The client has moved to another incarnation, where the key's place and token mean nothing. */
  FORMER_INCARNATION,
  /** The cluster lacks the lock service, or only the recipe can take this request. */
  UNSUPPORTED,
  /** No member has responded within the request timeout. */
  UNANSWERED,
  /** The request was refused, or its session or client is closed. */
  FAILED,
  /** The caller waits no longer. */
  STOPPED;

  public static Outcome of(Throwable failure) {
    if (failure instanceof UnavailableException || failure instanceof OutcomeUnknownException) {
      return UNANSWERED;
    }
    return failure instanceof LeaseNotFoundException ? LEASE_LOST : FAILED;
  }
}
