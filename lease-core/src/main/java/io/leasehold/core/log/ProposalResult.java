package io.leasehold.core.log;

import io.leasehold.core.command.Outcome;

/** Reports whether a proposed command was applied, was rejected, or may still be applied. */
public sealed interface ProposalResult {

  /**
   * The command was committed and applied by this member.
   *
   * @param index log index of the entry that carried the command
   * @param outcome the result of applying it
   */
  record Applied(long index, Outcome outcome) implements ProposalResult {}

  /** The command was certainly not appended: proposing it again, anywhere, is safe. */
  record Rejected(Rejection reason) implements ProposalResult {}

  /**
   * The command may or may not be applied: leadership was lost or the member stopped while it was
   * in flight.
   */
  record Unknown(String why) implements ProposalResult {}

  /** Why a command was certainly not appended. */
  enum Rejection {
    /** This member does not lead the term named in the proposal. */
    NOT_LEADER,
    /** Too many proposals are in flight. */
    OVERLOADED,
    /** Too few members have disk space for what the command adds. */
    NO_SPACE,
    /** The leases take all the memory that they may, and the command adds one. */
    NO_LEASE_MEMORY,
    /** The member is stopping. */
    STOPPING
  }
}
