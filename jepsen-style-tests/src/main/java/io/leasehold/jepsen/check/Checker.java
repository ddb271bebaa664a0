package io.leasehold.jepsen.check;

/** Checks one property against a history. */
interface Checker {
  Verdict check(Evidence evidence, RunParameters parameters);
}
