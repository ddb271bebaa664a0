package io.leasehold.jepsen.check;

/** Lists the possible outcomes of checking the trace of a fault run. */
public enum Ruling {
  /** The property holds in all that was recorded. */
  OK,
  /** Recorded operations prove that it does not. */
  VIOLATED,
  /** Inconclusive: the trace is incomplete, or the search exhausted its budget. */
  UNKNOWN,
  /** Nothing was recorded that the property speaks about. */
  NOT_APPLICABLE,
  /** Required events did not occur, so the run proves nothing. */
  INVALID
}
