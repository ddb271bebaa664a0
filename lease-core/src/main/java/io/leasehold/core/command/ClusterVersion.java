package io.leasehold.core.command;

import org.jspecify.annotations.Nullable;

/**
 * Defines the cluster versions, which gate new formats of log entries, stored state and peer
 * messages during a rolling upgrade.
 *
 * <p>The version of a cluster is part of its replicated state and never falls. A member writes and
 * sends nothing that needs a higher one.
 */
public final class ClusterVersion {
  /** The version of a cluster that has not recorded one yet. */
  public static final int NONE = 0;

  /**
   * Log schema 4, in which a command can name its request and its client, and change users, roles
   * and limits; state layout 3, in which large values are stored once. Members exchange Raft
   * messages only with members that understand this version.
   */
  public static final int REQUEST_IDS = 1;

  /**
   * Log schema 5, in which members are added, removed and replaced; rows of the state that record
   * the members.
   */
  public static final int MEMBER_CHANGES = 2;

  /**
   * Log schema 6, in which an entry records when it was appended, a grant describes the holder, and
   * a term begins with the name of its leader; rows of the state that record lease holders, and the
   * events of leases, keys and members.
   */
  public static final int EVENTS = 3;

  /**
   * Log schema 7, in which the incarnation gets its ID; the row of the state and the line of the
   * identity file that record it.
   */
  public static final int INCARNATIONS = 4;

  /**
   * Log schema 8, in which locks are acquired and released; rows of the state that record recent
   * releases, the attempt of a lock's key, that a lease came with a lock, priorities and
   * hand-overs.
   */
  public static final int LOCKS = 5;

  /** The highest version that this release understands. */
  public static final int NEWEST = LOCKS;

  private ClusterVersion() {}

  /**
   * Returns why a member may not take part in the cluster, in one line for its operator; null when
   * it may.
   *
   * @param understood the highest version that the member understands
   * @param required the version that it has to understand
   */
  public static @Nullable String objection(String member, int understood, int required) {
    return understood >= required
        ? null
        : "member "
            + member
            + " runs an earlier release, which does not understand cluster version "
            + required
            + ": stop it, and start it with the release of the others; its data stay as they are";
  }
}
