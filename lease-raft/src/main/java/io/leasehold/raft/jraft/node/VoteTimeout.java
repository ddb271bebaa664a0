package io.leasehold.raft.jraft.node;

import io.leasehold.raft.jraft.log.TermTracker;
import java.util.function.LongSupplier;

/**
 * Extends the wait for votes by the time that the slowest disk needs for an election. Any thread.
 *
 * <p>Safety does not depend on it: a vote is synced before it is sent, however late.
 */
public final class VoteTimeout {
  /** The candidate writes its vote; a voter writes the term, and then its vote. */
  private static final int SYNCS_PER_ELECTION = 3 * TermTracker.SYNCS_PER_WRITE;

  /** Bounds the extension, in election timeouts, since a disk may pause several times. */
  private static final int EXTENSION_ELECTIONS_MAX = 12;

  private final int electionMillis;
  private final LongSupplier ownSyncMicros;
  private volatile LongSupplier peerSyncMicros = () -> 0;

  VoteTimeout(int electionMillis, LongSupplier ownSyncMicros) {
    this.electionMillis = electionMillis;
    this.ownSyncMicros = ownSyncMicros;
  }

  /** Sets the source of the slowest sync that another member reports. */
  public void includePeers(LongSupplier syncMicros) {
    peerSyncMicros = syncMicros;
  }

  /**
   * Makes JRaft's timers count from the end of each write of a vote. JRaft starts them before it,
   * so a candidate would give up, and a voter would campaign, just as the write returns.
   */
  void start(NodeInternals node, TermTracker terms) {
    terms.aroundWrites(
        () -> node.resetVoteTimer(EXTENSION_ELECTIONS_MAX * electionMillis),
        () -> {
          node.resetVoteTimer(millis());
          node.postponeCampaign(extensionMillis());
        });
  }

  /** Returns how long to wait for an answer that needs another member's disk. */
  public int millis() {
    return electionMillis + extensionMillis();
  }

  private int extensionMillis() {
    long syncMicros = Math.max(ownSyncMicros.getAsLong(), peerSyncMicros.getAsLong());
    return (int)
        Math.min(
            SYNCS_PER_ELECTION * syncMicros / 1000,
            (long) EXTENSION_ELECTIONS_MAX * electionMillis);
  }
}
