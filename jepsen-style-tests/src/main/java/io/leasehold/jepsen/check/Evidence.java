package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Trace;

/** Holds a trace and the data that several checkers derive from it, computed once. Immutable. */
public record Evidence(Trace trace, CanonicalLog log, Causes causes, LeaseLives leases) {
  public static Evidence of(Trace trace) {
    CanonicalLog log = CanonicalLog.of(trace);
    Causes causes = Causes.of(trace, log);
    return new Evidence(trace, log, causes, LeaseLives.of(trace, log, causes));
  }
}
