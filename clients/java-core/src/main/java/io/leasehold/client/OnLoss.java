package io.leasehold.client;

/** Selects what a session does when its lease is lost. */
public enum OnLoss {
  /** The session ends. Suits locks, where a holder must start over explicitly after a loss. */
  STAY_LOST,

  /**
   * The session obtains a new lease as soon as it can. Suits a session that lives as long as its
   * application. Anything held under the old lease is still lost, and can be taken again.
   */
  GRANT_ANEW
}
