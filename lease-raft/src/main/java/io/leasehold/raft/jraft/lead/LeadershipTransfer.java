package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.raft.jraft.rpc.Replicators;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to a follower that answers a heartbeat now: the candidate with the longest
 * log.
 *
 * <p>JRaft would choose by what it has sent, which says nothing about a follower that is down, and
 * a transfer to one costs the cluster an election timeout without a leader. Any thread.
 */
public final class LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  /** Fraction of the election timeout to wait for candidates' responses. */
  public static final double ANSWER_SHARE = 0.5;

  private final Supplier<@Nullable Node> node;
  private final Executor workers;
  private final ScheduledExecutorService timer;
  private final int answerMillis;
  private final LongSupplier appliedIndex;
  private volatile @Nullable Replicators replicators;

  /**
   * @param node supplies no node while this member is not participating in Raft
   * @param workers may wait for JRaft's locks
   * @param answerMillis a candidate that has not answered by then counts as down
   * @param appliedIndex this member's applied index; a candidate whose log reaches it is chosen
   *     without waiting for slower ones
   */
  public LeadershipTransfer(
      Supplier<@Nullable Node> node,
      Executor workers,
      ScheduledExecutorService timer,
      int answerMillis,
      LongSupplier appliedIndex) {
    this.node = node;
    this.workers = workers;
    this.timer = timer;
    this.answerMillis = answerMillis;
    this.appliedIndex = appliedIndex;
  }

  /** Sets the replicators that send heartbeats to followers. */
  public void setReplicators(Replicators by) {
    replicators = by;
  }

  /**
   * Starts to look for a live candidate, and transfers leadership to it.
   *
   * @return false when this member does not lead, or there is no candidate
   */
  public boolean start(List<PeerId> candidates) {
    Node current = node.get();
    Replicators by = replicators;
    if (current == null || by == null || candidates.isEmpty() || !current.isLeader(false)) {
      return false;
    }
    Search search = new Search(current, candidates.size(), appliedIndex.getAsLong());
    search.overdue =
        timer.schedule(() -> execute(search::decide), answerMillis, TimeUnit.MILLISECONDS);
    for (PeerId candidate : candidates) {
      execute(() -> ask(by, candidate, search));
    }
    return true;
  }

  /**
   * Transfers leadership and waits, for {@code timeout} at most, until another member leads.
   * Blocks.
   */
  public void handOver(List<PeerId> candidates, LeadershipTracker tracker, Duration timeout) {
    CountDownLatch handedOver = new CountDownLatch(1);
    tracker.onChange(
        leadership -> {
          if (leadership.leader() != null && !leadership.isLeader()) {
            handedOver.countDown();
          }
        });
    if (!start(candidates)) {
      return;
    }
    try {
      if (!handedOver.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn("no other member took over leadership within {}", timeout);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void execute(Runnable task) {
    try {
      workers.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("stopping: leadership is not transferred");
    }
  }

  private void ask(Replicators by, PeerId candidate, Search search) {
    try {
      by.sendHeartbeat(
          candidate,
          new RpcResponseClosureAdapter<AppendEntriesResponse>() {
            @Override
            public void run(Status status) {
              AppendEntriesResponse response = getResponse();
              // Success is not required: a heartbeat that overtakes entries is rejected.
              boolean isAlive = status.isOk() && response != null && response.hasLastLogIndex();
              search.answered(candidate, isAlive ? response.getLastLogIndex() : Search.DOWN);
            }
          });
    } catch (RuntimeException e) {
      LOG.warn("cannot send a heartbeat to {}", candidate, e);
      search.answered(candidate, Search.DOWN);
    }
  }

  /** Collects the candidates' responses and picks the successor. */
  private final class Search {
    private static final long DOWN = -1;

    private final Node leader;
    private final long enough;
    private volatile @Nullable ScheduledFuture<?> overdue;

    @GuardedBy("this")
    private int outstanding;

    @GuardedBy("this")
    private long longestLog = DOWN;

    @GuardedBy("this")
    private @Nullable PeerId best;

    @GuardedBy("this")
    private boolean isDecided;

    Search(Node leader, int candidates, long enough) {
      this.leader = leader;
      this.enough = enough;
      this.outstanding = candidates;
    }

    void answered(PeerId candidate, long lastLogIndex) {
      synchronized (this) {
        outstanding--;
        if (lastLogIndex > longestLog) {
          longestLog = lastLogIndex;
          best = candidate;
        }
        if (outstanding > 0 && longestLog < enough) {
          return;
        }
      }
      // JRaft may hold its locks here.
      execute(this::decide);
    }

    private void decide() {
      PeerId successor;
      synchronized (this) {
        if (isDecided) {
          return;
        }
        isDecided = true;
        successor = best;
      }
      ScheduledFuture<?> pending = overdue;
      if (pending != null) {
        pending.cancel(false);
      }
      if (successor == null) {
        LOG.warn("cannot transfer leadership: no other voter is responding");
        return;
      }
      Status status = leader.transferLeadershipTo(successor);
      LOG.info(
          "transferring leadership to {}: {}",
          successor,
          status.isOk() ? "started" : status.getErrorMsg());
    }
  }
}
