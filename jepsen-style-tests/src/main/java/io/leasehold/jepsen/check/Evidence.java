package io.leasehold.jepsen.check;

import io.leasehold.jepsen.history.History;

/** Holds a history and the data that several checkers derive from it, computed once. Immutable. */
public record Evidence(History history, CanonicalLog log, Causes causes, LeaseLives leases) {
  public static Evidence of(History history) {
    CanonicalLog log = CanonicalLog.of(history);
    Causes causes = Causes.of(history, log);
    return new Evidence(history, log, causes, LeaseLives.of(history, log, causes));
  }
}
