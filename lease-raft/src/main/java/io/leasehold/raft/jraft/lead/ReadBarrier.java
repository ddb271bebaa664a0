package io.leasehold.raft.jraft.lead;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.jraft.apply.AppliedWaiters;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.ReadIndexSource;
import io.leasehold.raft.leaderlease.CoalescedRounds;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes reads linearizable by Raft's read index (dissertation, section 6.4). The leader reports the
 * highest commit index that can have been observed and proves that it still leads; the reading
 * member waits until it has applied that index. While the leader has its lease, the proof costs
 * nothing, so a follower's barrier is one request to the leader. Concurrent calls share requests.
 *
 * <p>A configuration change also has an index, but the state machine is not always notified when it
 * is applied. The leader appends a no-op after it, so readers need not wait for the next command.
 *
 * <p>The leader of a term answers once it was promoted, and so has applied what earlier terms
 * committed. Any thread; nothing blocks.
 */
public final class ReadBarrier implements ReadIndexSource {
  private static final Logger LOG = LoggerFactory.getLogger(ReadBarrier.class);

  /** How long the leader's applied index may lag before a no-op is assumed to be needed. */
  private static final long BEHIND_MILLIS = 20;

  private final LeadershipTracker leadership;
  private final ObservableCommitIndex observableIndex;
  private final AppliedWaiters waiters;
  private final Function<String, PeerId> peers;
  private final PeerId own;
  private final int timeoutMillis;
  private final ScheduledExecutorService timer;
  private final Runnable mark;
  private final AtomicBoolean isLookPlanned = new AtomicBoolean();
  private final CoalescedRounds<Long> questions = new CoalescedRounds<>(this::askLeader, UNKNOWN);
  private volatile @Nullable RaftClientService client;

  /**
   * @param peers gives the address of the member with that name
   * @param mark proposes a no-op, if this member leads
   */
  public ReadBarrier(
      LeadershipTracker leadership,
      ObservableCommitIndex observableIndex,
      AppliedWaiters waiters,
      Function<String, PeerId> peers,
      PeerId own,
      int timeoutMillis,
      ScheduledExecutorService timer,
      Runnable mark) {
    this.leadership = leadership;
    this.observableIndex = observableIndex;
    this.waiters = waiters;
    this.peers = peers;
    this.own = own;
    this.timeoutMillis = timeoutMillis;
    this.timer = timer;
    this.mark = mark;
  }

  public void start(RaftClientService started) {
    client = started;
  }

  public void stop() {
    client = null;
  }

  /** As {@link io.leasehold.raft.ReplicatedLog#readBarrier}. */
  public void pass(Consumer<Boolean> done) {
    if (leadership.leadership().isLeader()) {
      readIndex(index -> whenApplied(index, done));
    } else {
      questions.join(index -> whenApplied(index, done));
    }
  }

  private void whenApplied(long index, Consumer<Boolean> done) {
    if (index == UNKNOWN) {
      done.accept(false);
    } else {
      waiters.whenApplied(index, () -> done.accept(true));
    }
  }

  @Override
  public void readIndex(LongConsumer done) {
    Leadership known = leadership.leadership();
    if (!known.isLeader()) {
      done.accept(UNKNOWN);
      return;
    }
    // Read before leadership is proven: the barrier need not cover later commits.
    long index = observableIndex.index();
    checkWhetherApplied(index);
    leadership.barrier(known.term(), isProven -> done.accept(isProven ? index : UNKNOWN));
  }

  private void checkWhetherApplied(long index) {
    if (waiters.appliedIndex() >= index || !isLookPlanned.compareAndSet(false, true)) {
      return;
    }
    try {
      var unused = timer.schedule(() -> markIfBehind(index), BEHIND_MILLIS, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("stopping", e);
    }
  }

  private void markIfBehind(long index) {
    isLookPlanned.set(false);
    if (waiters.appliedIndex() < index && leadership.leadership().isLeader()) {
      mark.run();
      checkWhetherApplied(index);
    }
  }

  private void askLeader(Consumer<Long> done) {
    Leadership known = leadership.leadership();
    RaftClientService by = client;
    if (known.isLeader()) {
      readIndex(done::accept);
      return;
    }
    String leader = known.leader();
    if (leader == null || by == null) {
      done.accept(UNKNOWN);
      return;
    }
    PeerId to;
    try {
      to = peers.apply(leader);
    } catch (IllegalArgumentException e) {
      // A member that replays the log may be at an entry before its leader was added.
      done.accept(UNKNOWN);
      return;
    }
    ReadIndexRequest request =
        ReadIndexRequest.newBuilder()
            .setGroupId(RaftSettings.GROUP)
            .setServerId(own.toString())
            .setPeerId(to.toString())
            .build();
    var unused =
        by.readIndex(
            to.getEndpoint(),
            request,
            timeoutMillis,
            new RpcResponseClosureAdapter<ReadIndexResponse>() {
              @Override
              public void run(Status status) {
                ReadIndexResponse response = getResponse();
                boolean isAnswered = status.isOk() && response != null && response.getSuccess();
                done.accept(isAnswered ? response.getIndex() : UNKNOWN);
              }
            });
  }
}
