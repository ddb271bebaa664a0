package io.leasehold.core.command;

import org.jspecify.annotations.Nullable;

/**
 * Defines the cluster versions, which gate new formats of log entries, stored state and peer
 * messages during a rolling upgrade.
 *
 * <p>The version of a cluster is part of its replicated state and never falls. A member writes and
 * sends nothing that needs a higher one, unless {@link #REQUIRED} covers it.
 */
public final class ClusterVersion {
  /** The version of a cluster that has not recorded one yet. */
  public static final int NONE = 0;

  /** The version that a no-op sets, and that a state restored from etcd has at least. */
  public static final int FIRST = 1;

  /** From this version on, applying an entry records lease holders and events. */
  public static final int EVENTS = 3;

  /**
   * The version that every member must understand, with log schema 8. A leader raises an older
   * state to it before it serves.
   */
  public static final int REQUIRED = 5;

  /**
   * From this version on, all kinds of lock share the queue of their name, and no other key does. A
   * restore may delay locks.
   */
  public static final int ONE_QUEUE = 6;

  /** The highest version that this release understands. */
  public static final int NEWEST = 6;

  private ClusterVersion() {}

  /**
   * Returns why a member may not take part in the cluster, in one line for its operator; null when
   * it may.
   *
   * @param understood the highest version that the member understands
   * @param current the version of the cluster
   */
  public static @Nullable String objection(String member, int understood, int current) {
    int required = Math.max(REQUIRED, current);
    return understood >= required
        ? null
        : "member "
            + member
            + " runs an earlier release, which does not understand cluster version "
            + required
            + ": stop all members of that release, and start them with this one; their data stay as they are";
  }
}
