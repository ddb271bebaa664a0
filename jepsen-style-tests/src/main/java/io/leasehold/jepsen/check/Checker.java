package io.leasehold.jepsen.check;

/** Checks one safety or liveness property against the recorded trace of a fault run. */
interface Checker {
  Verdict check(Evidence evidence, RunParameters parameters);
}
