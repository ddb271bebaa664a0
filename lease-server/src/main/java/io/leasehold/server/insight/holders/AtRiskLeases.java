package io.leasehold.server.insight.holders;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.Event;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.proto.v1.MemberEndingSoonResponse;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.UnaryObserver;
import io.leasehold.server.insight.peers.PeerFanOut;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds leases that have missed renewals and are about to expire, for operators. Only the leader
 * knows deadlines, so other members query it. Any thread.
 */
public final class AtRiskLeases {
  /** Maximum leases reported at once. */
  private static final int LEASES_MAX = 100;

  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final NanoClock leaseClock;
  private final WallClock wallClock;
  private final PeerFanOut peers;
  private final HolderMessages messages;

  /** Leases already reported. */
  @GuardedBy("this")
  private Set<Long> known = new HashSet<>();

  AtRiskLeases(
      ReplicatedLog log,
      ReplicatedState state,
      NanoClock leaseClock,
      WallClock wallClock,
      PeerFanOut peers) {
    this.log = log;
    this.state = state;
    this.leaseClock = leaseClock;
    this.wallClock = wallClock;
    this.peers = peers;
    this.messages = new HolderMessages(state.leases());
  }

  /** Looks for leases that have become at risk since the last call. */
  public void check(Consumer<Function<Visibility, List<Event.Builder>>> found) {
    ask(
        MemberEndingSoonRequest.newBuilder().setLimit(LEASES_MAX).setAtRisk(true).build(),
        response -> {
          List<Long> added = added(response.getLeaseIdsList());
          if (!added.isEmpty()) {
            found.accept(visibility -> events(added, visibility));
          }
        },
        () -> {});
  }

  /**
   * Finds the leases that end soonest.
   *
   * @param done called once, on any thread
   * @param noLeader called instead if no leader answers
   */
  void ask(
      MemberEndingSoonRequest request, Consumer<MemberEndingSoonResponse> done, Runnable noLeader) {
    String leader = log.leadership().leader();
    if (log.lessor() != null) {
      done.accept(ExpiringLeaseFinder.answer(state.leases(), leaseClock.nanoTime(), request));
    } else if (leader == null || log.leadership().isLeader()) {
      noLeader.run();
    } else {
      StreamObserver<MemberEndingSoonResponse> observer = new UnaryObserver<>(done, noLeader);
      try {
        peers.stub(leader).endingSoon(request, observer);
      } catch (IllegalArgumentException e) {
        observer.onError(e); // it has just left the cluster
      }
    }
  }

  private synchronized List<Long> added(List<Long> leaseIds) {
    List<Long> added = new ArrayList<>(leaseIds);
    added.removeAll(known);
    known = new HashSet<>(leaseIds);
    return added;
  }

  private List<Event.Builder> events(List<Long> leaseIds, Visibility visibility) {
    List<Event.Builder> events = new ArrayList<>();
    for (long leaseId : leaseIds) {
      Lease lease = state.leases().get(leaseId);
      if (lease != null) {
        LeasedKey leased = new LeasedKey(leaseId, lease.holder(), LeasedKey.NO_KEY);
        if (visibility.isVisible(leased)) {
          events.add(
              Event.newBuilder()
                  .setType(Event.Type.LEASE_AT_RISK)
                  .setMillis(wallClock.millis())
                  .setHold(messages.hold(leased, ClusterLastRenewals.NONE)));
        }
      }
    }
    return events;
  }
}
