package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.core.ReplicatorGroupImpl;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.ReplicatorOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadId;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.jraft.internals.JraftInternals;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to JRaft's replicators, which send this member's log to its followers while it
 * leads. Any thread; may wait for JRaft's locks unless noted otherwise.
 */
public final class Replicators {
  /** The known disk space status of a follower. */
  public enum Space {
    ENOUGH,
    LACKING,
    /** The follower is not connected, and had free space when it last was. */
    UNKNOWN
  }

  /** The operations on follower links that need no replicator. */
  @FunctionalInterface
  public interface Links {
    /** Sends a one-way request if connected. Does not block. */
    void sendOneWay(Endpoint follower, AppendEntriesRequest request);

    /** Sends a one-way ping if connected; otherwise starts connecting. Does not block. */
    default void ping(Endpoint peer) {}

    /** Returns the members that answer on either of their links. */
    default List<Endpoint> answering() {
      return List.of();
    }

    /** As {@link PeerLink#arrivalReports}. */
    default long arrivalReports(Endpoint follower) {
      return 0;
    }

    /** Returns null while the member is not connected. Takes no lock. */
    default @Nullable DiskReport disk(Endpoint peer) {
      return null;
    }

    /** Returns the disk space status that the follower last reported. */
    default Space space(Endpoint follower) {
      return Space.UNKNOWN;
    }

    /**
     * Returns the highest cluster version that the follower understands; {@link
     * ClusterVersion#NONE} while it is not connected.
     */
    default int version(Endpoint follower) {
      return ClusterVersion.NONE;
    }
  }

  private volatile ReplicatorGroup group;
  private volatile Links links;
  private final SnapshotTransfers transfers =
      new SnapshotTransfers(this::restartIfAwaitingSnapshot);
  private final ThreadLocal<Boolean> restoring = ThreadLocal.withInitial(() -> false);

  public Replicators(ReplicatorGroup group, Links links) {
    this.group = group;
    this.links = links;
  }

  /** Returns the replicators of a node that has not started: every follower is disconnected. */
  public static Replicators beforeStart() {
    return new Replicators(new ReplicatorGroupImpl(), (follower, request) -> {});
  }

  /**
   * Switches to the replicators and links of the starting node. JRaft creates them only while it
   * initialises the node, for which it needs the finished state machine.
   */
  void start(ReplicatorGroup nodeGroup, Links nodeLinks) {
    group = nodeGroup;
    links = nodeLinks;
  }

  /** As {@link Links#sendOneWay}. Takes none of JRaft's locks. */
  public void sendOneWay(PeerId follower, AppendEntriesRequest request) {
    links.sendOneWay(follower.getEndpoint(), request);
  }

  /** As {@link Links#space}. */
  public Space space(PeerId follower) {
    return links.space(follower.getEndpoint());
  }

  /** Returns the reports of those members that are connected. Takes no lock. */
  public Stream<DiskReport> disks(List<PeerId> peers) {
    return peers.stream().flatMap(peer -> Stream.ofNullable(links.disk(peer.getEndpoint())));
  }

  /** Returns whether the link to a follower is connected. */
  public boolean isConnected(PeerId follower) {
    return version(follower) != ClusterVersion.NONE;
  }

  /** As {@link Links#version}. */
  public int version(PeerId follower) {
    return links.version(follower.getEndpoint());
  }

  /** Pings a member without waiting for a response, and opens the links to it if need be. */
  public void ping(PeerId peer) {
    links.ping(peer.getEndpoint());
  }

  SnapshotTransfers transfers() {
    return transfers;
  }

  /** Returns whether a follower copies a snapshot. Takes no lock. */
  public boolean isSendingSnapshot() {
    return !transfers.indexes().isEmpty();
  }

  /** As {@link SnapshotTransfers#endBefore}. */
  public void endTransfersBefore(long index) {
    transfers.endBefore(index);
  }

  /**
   * Returns the indexes after which connected followers and learners need this member's log; none
   * unless it leads. Takes no lock.
   */
  public List<Long> followerIndexes() {
    List<Long> indexes = new ArrayList<>(transfers.indexes());
    for (Endpoint peer : links.answering()) {
      long next = Replicator.getNextIndexUnsafe(group.getReplicator(new PeerId(peer, 0)));
      if (next > 0) {
        indexes.add(next - 1);
      }
    }
    return indexes;
  }

  /** Returns a number that grows while a large entry travels to a follower. Takes no lock. */
  public long arrivalReports(PeerId follower) {
    return links.arrivalReports(follower.getEndpoint());
  }

  /** Sends a heartbeat out of turn. */
  public void sendHeartbeat(PeerId follower, RpcResponseClosure<AppendEntriesResponse> answer) {
    group.sendHeartbeat(follower, answer);
  }

  /**
   * Ensures that the follower has a replicator if this member leads. JRaft lists the followers that
   * got none because they were down, and clears that list when a leadership transfer begins. After
   * a failed transfer they would receive no more entries in this term.
   */
  public void restore(PeerId follower) {
    restore(follower, ReplicatorType.Follower);
  }

  /** As {@link #restore}, for a learner. */
  public void restoreLearner(PeerId learner) {
    restore(learner, ReplicatorType.Learner);
  }

  private void restore(PeerId follower, ReplicatorType type) {
    if (!group.contains(follower)) {
      // Only add it to the list, as JRaft does for a disconnected follower. Starting a replicator
      // needs the node's lock, which connected() takes. Without it, the replicator might outlive
      // this member's leadership and prevent an election.
      restoring.set(true);
      try {
        group.addReplicator(follower, type, false);
      } finally {
        restoring.set(false);
      }
      connected(follower.getEndpoint());
    }
  }

  /**
   * Restarts a replicator that awaits the answer to a snapshot, after that answer has come. If an
   * earlier probe fails meanwhile, JRaft discards the answer, and sends the follower nothing more.
   */
  void restartIfAwaitingSnapshot(Endpoint endpoint) {
    PeerId peer = new PeerId(endpoint, 0);
    ThreadId id = group.getReplicator(peer);
    if (id != null
        && isAwaitingSnapshot(id)
        && id.getData() instanceof Replicator replicator
        && JraftInternals.REPLICATOR_OPTIONS.get(replicator) instanceof ReplicatorOptions options
        && group.stopReplicator(peer)) {
      restore(peer, options.getReplicatorType());
    }
  }

  private static boolean isAwaitingSnapshot(ThreadId id) {
    if (!(id.lock() instanceof Replicator replicator)) {
      return false;
    }
    try {
      Object state = JraftInternals.REPLICATOR_STATE.get(replicator);
      // A failed heartbeat changes the state to Probe, but neither sends nor schedules a probe.
      return state == Replicator.State.Snapshot
          || (state == Replicator.State.Probe
              && JraftInternals.REPLICATOR_IN_FLIGHT.get(replicator)
                  instanceof Collection<?> requests
              && requests.isEmpty()
              && JraftInternals.REPLICATOR_BLOCK_TIMER.get(replicator) == null);
    } finally {
      id.unlock();
    }
  }

  /** Starts the replicator that waits for this connection, if one does. */
  void connected(Endpoint endpoint) {
    PeerId peer = new PeerId();
    if (peer.parse(endpoint.toString())) {
      group.checkReplicator(peer, true);
    }
  }

  /** Returns whether connections must be reported as unusable to the calling thread. */
  boolean isRestoring() {
    return restoring.get();
  }
}
