package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.raft.jraft.rpc.DiskReport;
import io.leasehold.raft.jraft.rpc.Replicators;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to the first candidate that syncs and applies an entry appended for this
 * purpose.
 *
 * <p>JRaft would choose by what it has sent, which says nothing about a follower that is down or
 * stalled. A transfer to one stops renewals until the log works again. Any thread.
 */
public final class LeadershipTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

  /** Between the heartbeats that ask a candidate for its durable index. */
  private static final long POLL_MILLIS = 5;

  private static final long RESIGN_CHECK_MILLIS = 100;

  private final Replicators replicators;
  private final Supplier<@Nullable Node> node;
  private final Executor workers;
  private final ScheduledExecutorService timer;
  private final IntSupplier answerMillis;
  private final LongSupplier lastIndex;
  private final Runnable proposeNoOp;
  private final Consumer<CompletionStage<?>> holdProposalsUntil;

  /**
   * @param node supplies no node while this member is not participating in Raft
   * @param workers may wait for JRaft's locks
   * @param answerMillis how long candidates may take
   * @param lastIndex of this member's log, synced or not
   */
  public LeadershipTransfer(
      Supplier<@Nullable Node> node,
      Replicators replicators,
      Executor workers,
      ScheduledExecutorService timer,
      IntSupplier answerMillis,
      LongSupplier lastIndex,
      Runnable proposeNoOp,
      Consumer<CompletionStage<?>> holdProposalsUntil) {
    this.replicators = replicators;
    this.node = node;
    this.workers = workers;
    this.timer = timer;
    this.answerMillis = answerMillis;
    this.lastIndex = lastIndex;
    this.proposeNoOp = proposeNoOp;
    this.holdProposalsUntil = holdProposalsUntil;
  }

  /**
   * Starts to look for a candidate that makes progress, and transfers leadership to it.
   *
   * @return false when this member does not lead, or there is no candidate
   */
  @CanIgnoreReturnValue
  public boolean start(List<PeerId> candidates) {
    return start(candidates, 1);
  }

  /** As {@link #start(List)}, but only if so many candidates make progress. */
  @CanIgnoreReturnValue
  public boolean start(List<PeerId> candidates, int needed) {
    return search(candidates, needed) != null;
  }

  private @Nullable Search search(List<PeerId> candidates, int needed) {
    Node current = node.get();
    if (current == null || candidates.size() < needed || !current.isLeader(false)) {
      return null;
    }
    Search search = new Search(current, needed);
    execute(proposeNoOp);
    later(search::end, answerMillis.getAsInt());
    candidates.forEach(candidate -> execute(() -> search.ask(candidate)));
    return search;
  }

  /**
   * Transfers leadership and waits, for {@code timeout} at most, until another member leads, or too
   * few voters are left to elect one. Blocks.
   *
   * @param candidates all other voters
   */
  public void resign(List<PeerId> candidates, LeadershipTracker tracker, Duration timeout) {
    CountDownLatch transferred = new CountDownLatch(1);
    tracker.onChange(
        leadership -> {
          if (leadership.leader() != null && !leadership.isLeader()) {
            transferred.countDown();
          }
        });
    Search search = search(candidates, 1);
    if (search == null) {
      return;
    }
    try {
      for (long waited = 0; waited < timeout.toMillis(); waited += RESIGN_CHECK_MILLIS) {
        if (transferred.await(RESIGN_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
          return;
        }
        if (!hasQuorumWith(candidates)) {
          search.abandon();
          LOG.info("not transferring leadership, because the other members have stopped");
          return;
        }
      }
      LOG.warn("no other member took over leadership within {} s", timeout.toSeconds());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean hasQuorumWith(List<PeerId> others) {
    long connected = others.stream().filter(replicators::isConnected).count();
    return connected + 1 > (others.size() + 1) / 2;
  }

  private void execute(Runnable task) {
    try {
      workers.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("stopping: leadership is not transferred");
    }
  }

  private void later(Runnable task, long millis) {
    try {
      var unused = timer.schedule(() -> execute(task), millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("stopping: leadership is not transferred");
    }
  }

  /** Polls the candidates' durable indexes and picks the successor. Worker threads. */
  private final class Search {
    private final Node leader;
    private final int needed;
    private final long newIndex = lastIndex.getAsLong() + 1;
    private final Map<PeerId, Long> durableIndexes = new ConcurrentHashMap<>();
    private final AtomicBoolean isOver = new AtomicBoolean();
    private final AtomicBoolean isHolding = new AtomicBoolean();
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    Search(Node leader, int needed) {
      this.leader = leader;
      this.needed = needed;
    }

    void abandon() {
      isOver.set(true);
      ended.complete(null);
    }

    void ask(PeerId candidate) {
      if (!leader.isLeader(false)) {
        abandon();
      }
      if (isOver.get()) {
        return;
      }
      try {
        replicators.sendHeartbeat(
            candidate,
            new RpcResponseClosureAdapter<AppendEntriesResponse>() {
              @Override
              public void run(Status status) {
                // JRaft may hold its locks here.
                execute(() -> answered(candidate, status.isOk()));
              }
            });
      } catch (RuntimeException e) {
        LOG.warn("cannot send a heartbeat to {}", candidate, e);
      }
    }

    private void answered(PeerId candidate, boolean isOk) {
      if (!isOk) {
        durableIndexes.remove(candidate);
        return;
      }
      durableIndexes.put(
          candidate,
          replicators.disks(List.of(candidate)).mapToLong(DiskReport::durableIndex).sum());
      if (reached(newIndex).size() >= needed) {
        // JRaft stops renewals while the successor catches up, and gives it only an election
        // timeout.
        if (isHolding.compareAndSet(false, true)) {
          holdProposalsUntil.accept(ended);
        }
        transferIfReached(lastIndex.getAsLong());
      }
      later(() -> ask(candidate), POLL_MILLIS);
    }

    /** A leader that cannot append the new entry accepts candidates that have its whole log. */
    void end() {
      transferIfReached(Math.min(newIndex, lastIndex.getAsLong()));
      ended.complete(null);
      if (isOver.compareAndSet(false, true)) {
        LOG.warn(
            "cannot transfer leadership: too few other voters are responding and making progress");
      }
    }

    private List<PeerId> reached(long index) {
      return durableIndexes.entrySet().stream()
          .filter(durable -> durable.getValue() >= index)
          .map(Map.Entry::getKey)
          .toList();
    }

    private void transferIfReached(long index) {
      List<PeerId> ready = reached(index);
      if (ready.size() >= needed && isOver.compareAndSet(false, true)) {
        Status status = leader.transferLeadershipTo(ready.get(0));
        ended.complete(null);
        LOG.info(
            "transferring leadership to {}: {}",
            ready.get(0),
            status.isOk() ? "started" : status.getErrorMsg());
      }
    }
  }
}
