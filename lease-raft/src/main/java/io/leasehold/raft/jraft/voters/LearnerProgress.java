package io.leasehold.raft.jraft.voters;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import io.leasehold.raft.jraft.rpc.Replicators;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls learners for their log progress. A learner has caught up when it holds everything that the
 * leader had applied at the previous poll: under load it is always a few entries behind.
 *
 * <p>One thread polls at a time, and may wait for JRaft's locks.
 */
final class LearnerProgress {
  private static final Logger LOG = LoggerFactory.getLogger(LearnerProgress.class);

  private final LongSupplier appliedIndex;
  private final Set<PeerId> level = ConcurrentHashMap.newKeySet();
  private long formerIndex = Long.MAX_VALUE;

  LearnerProgress(LongSupplier appliedIndex) {
    this.appliedIndex = appliedIndex;
  }

  /** Discards all progress, since another member may have led meanwhile. */
  void startOver() {
    level.clear();
    formerIndex = Long.MAX_VALUE;
  }

  /** Returns the learners that had caught up at their last response. */
  Set<PeerId> level() {
    return Set.copyOf(level);
  }

  /** Polls these learners again, and stops tracking any other member. */
  void ask(Replicators replicators, Collection<PeerId> learners) {
    level.retainAll(new HashSet<>(learners));
    long needed = formerIndex;
    formerIndex = appliedIndex.getAsLong();
    for (PeerId learner : learners) {
      try {
        replicators.sendHeartbeat(
            learner,
            new RpcResponseClosureAdapter<AppendEntriesResponse>() {
              @Override
              public void run(Status status) {
                answered(learner, needed, status, getResponse());
              }
            });
      } catch (RuntimeException e) {
        LOG.warn("cannot send a heartbeat to {}", learner, e);
        level.remove(learner);
      }
    }
  }

  private void answered(
      PeerId learner, long needed, Status status, @Nullable AppendEntriesResponse response) {
    // Success is not required: a heartbeat that overtakes entries is rejected.
    boolean isCaughtUp =
        status.isOk()
            && response != null
            && response.hasLastLogIndex()
            && response.getLastLogIndex() >= needed;
    if (isCaughtUp) {
      level.add(learner);
    } else {
      level.remove(learner);
    }
  }
}
