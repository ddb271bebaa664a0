package io.leasehold.raft.jraft.health;

import com.alipay.sofa.jraft.entity.PeerId;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader give way that sends heartbeats but is of no use, which Raft itself never notices:
 *
 * <ul>
 *   <li>A majority cannot connect to it, and so cannot forward requests. Followers ping their
 *       leader to show that they can.
 *   <li>Its disk hangs or it applies nothing, while a majority without it goes on.
 *   <li>Its commit index stands still, although the entries wait for no disk.
 * </ul>
 *
 * <p>It counts checks instead of time, so a pause of this process proves nothing. One thread checks
 * at a time, and may wait for JRaft's locks.
 */
final class LeaderWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatchdog.class);

  static final int CHECKS_PER_ELECTION = 4;

  /** One and a half election timeouts. */
  private static final int UNREACHABLE_CHECKS = 6;

  private static final int CHECKS_PER_PING = 2;

  /** Three election timeouts. */
  private static final int STANDSTILL_CHECKS = 12;

  /**
   * Two election timeouts: a pause or a long apply never ends on all members at the same moment.
   */
  private static final int OVERTAKEN_CHECKS = 8;

  /** The patience doubles while elections do not help. */
  private static final int STANDSTILL_CHECKS_MAX = STANDSTILL_CHECKS << 5;

  /** What the watchdog sees and does. */
  interface Engine {
    boolean isLeader();

    /** Pings the leader, if this member follows one. */
    void pingLeader();

    /**
     * Returns the voters that are a majority and have sent nothing since the last call, or none.
     */
    List<PeerId> silentMajority();

    boolean isStalled();

    /** Returns the index of the last entry, synced or not. */
    long lastIndex();

    /** Returns the index up to which this member has synced and applied the log. */
    long durableIndex();

    /** Returns the durable index that a majority without this member has reached; 0 for none. */
    long durableIndexOfMajority();

    boolean hasUncommittedEntries();

    /** Returns whether a commit may be waiting for this member's disk or for those of followers. */
    boolean waitsForDisks();

    /** Returns a number that changes when an entry is committed or a follower catches up. */
    long progress();

    /** Starts to transfer leadership to one of these voters. */
    void transferLeadership(List<PeerId> candidates);

    /**
     * Starts to transfer leadership, provided that a majority without this member still goes on.
     */
    void yieldToMajority();

    /** Steps down without a successor, which a transfer would need to receive the whole log. */
    void stepDown();
  }

  private final Engine engine;
  private int checksAsFollower;
  private int unreachable;
  private int overtaken;
  private int standstill;
  private int patience = STANDSTILL_CHECKS;
  private long progress;

  /** The last index when this member last tried to yield. */
  private long yieldedIndex;

  LeaderWatchdog(Engine engine) {
    this.engine = engine;
  }

  /** Call {@link #CHECKS_PER_ELECTION} times per election timeout. */
  void check() {
    boolean isStalled = engine.isStalled();
    boolean isLeader = engine.isLeader();
    List<PeerId> silent = isLeader ? engine.silentMajority() : List.of();
    long progressNow = engine.progress();
    unreachable = silent.isEmpty() ? 0 : unreachable + 1;
    overtaken = isLeader && isOvertaken() ? overtaken + 1 : 0;
    boolean isWaiting = isLeader && engine.hasUncommittedEntries();
    boolean isUnexplained = isWaiting && !isStalled && !engine.waitsForDisks();
    standstill = isUnexplained && progressNow == progress ? standstill + 1 : 0;
    progress = progressNow;
    if (!isLeader) {
      if (checksAsFollower++ % CHECKS_PER_PING == 0) {
        engine.pingLeader();
      }
    } else if (unreachable >= UNREACHABLE_CHECKS) {
      LOG.warn("giving up leadership: a majority cannot connect to this member's peer port");
      unreachable = 0;
      engine.transferLeadership(silent);
    } else if (isStalled && overtaken >= OVERTAKEN_CHECKS) {
      overtaken = 0;
      yieldedIndex = engine.lastIndex();
      engine.yieldToMajority();
    } else if (standstill >= patience) {
      LOG.warn("giving up leadership: entries are waiting, but none is being committed");
      standstill = 0;
      patience = Math.min(2 * patience, STANDSTILL_CHECKS_MAX);
      engine.stepDown();
    } else if (!isWaiting) {
      patience = STANDSTILL_CHECKS;
    }
  }

  /** A majority that has failed to take over counts again once it has made further progress. */
  private boolean isOvertaken() {
    long others = engine.durableIndexOfMajority();
    return others > engine.durableIndex()
        && (others > yieldedIndex || others >= engine.lastIndex());
  }
}
