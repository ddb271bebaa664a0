package io.leasehold.server.route;

/** Lists the reasons for which a routed request got no answer from a leader. */
public enum RequestFailure {
  /** No leader was known when the deadline passed. */
  NO_LEADER,
  /** The deadline passed; nothing was changed. */
  TIMED_OUT,
  /** The deadline passed; the change may have taken, or may yet take, effect. */
  UNKNOWN_OUTCOME,
  /** Too many requests are already waiting. */
  OVERLOADED,
  /** The member is stopping. */
  STOPPING
}
