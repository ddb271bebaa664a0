package io.leasehold.core.member;

/**
 * Lists the reasons for which the state machine refuses a membership change. A refused change has
 * no effect.
 */
public enum MemberRefusal {
  /** There is no such member, or it was removed. */
  NOT_FOUND,
  /** Another member has the ID. */
  ID_TAKEN,
  /** Another member has the name. */
  NAME_TAKEN,
  /** Another member is reached at the peer URL. */
  URL_TAKEN,
  /** The member votes already. */
  NOT_A_LEARNER,
  /** Only a voter can be replaced. */
  NOT_A_VOTER,
  /** Another member is replacing it. */
  BEING_REPLACED,
  /** The member is the last voter. */
  LAST_VOTER
}
