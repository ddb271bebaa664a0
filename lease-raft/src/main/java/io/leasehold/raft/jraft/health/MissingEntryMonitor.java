package io.leasehold.raft.jraft.health;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.directory.VotingRight;
import io.leasehold.raft.jraft.node.RaftNode;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that this member's log lacks an entry, and that no candidate has that entry either. The
 * member then votes for no one. Checked on one worker at a time; any thread may query.
 */
public final class MissingEntryMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(MissingEntryMonitor.class);

  /** Within this many election timeouts, each connected voter has campaigned several times. */
  private static final int ELECTIONS_TO_WAIT = 5;

  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final RaftNode node;
  private final BooleanSupplier hasLeader;
  private final NanoClock clock;
  private final long waitNanos;

  private long acceptedRequests = -1;
  private long reportAtNanos;
  private volatile @Nullable String finding;

  public MissingEntryMonitor(
      RaftNode node, BooleanSupplier hasLeader, NanoClock clock, long electionNanos) {
    this.node = node;
    this.hasLeader = hasLeader;
    this.clock = clock;
    this.waitNanos = ELECTIONS_TO_WAIT * electionNanos;
  }

  /**
   * Returns why this member finds no candidate to vote for; null if it needs none, or finds one.
   */
  public @Nullable String finding() {
    return hasLeader.getAsBoolean() ? null : finding;
  }

  /** May read the disk. */
  public void check() {
    long now = clock.nanoTime();
    long accepted = node.candidates().acceptedRequests();
    LogPosition missing = hasLeader.getAsBoolean() ? null : node.missingEntry();
    if (missing == null || accepted != acceptedRequests) {
      acceptedRequests = accepted;
      reportAtNanos = now + waitNanos;
      finding = null;
    } else if (now - reportAtNanos >= 0) {
      reportAtNanos = now + REPEAT_NANOS;
      finding =
          VotingRight.describeMissingEntry(node.logEnd(), missing)
              + ", and no candidate has that entry in its log";
      LOG.error(
          "this member does not vote: {}. Start or reconnect the other members. If they all run or are lost for good, no leader can be elected: stop one member, and run leasectl recover on its data directory",
          finding);
    }
  }
}
