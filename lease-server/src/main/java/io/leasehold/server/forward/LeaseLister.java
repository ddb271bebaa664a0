package io.leasehold.server.forward;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.ForwardGrpc;
import io.leasehold.raft.proto.v1.ListLeasesPart;
import io.leasehold.raft.proto.v1.ListLeasesRequest;
import io.leasehold.server.route.LeaseOrder;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists all leases for etcd's LeaseLeases call, by remaining time, shortest first. Only the leader
 * knows remaining times: a follower asks it for just the order, and sorts by ID if it gets no
 * response.
 *
 * <p>Blocks, for a few seconds at worst; one thread at a time.
 */
public final class LeaseLister {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseLister.class);

  /** Ten million IDs take a second. */
  private static final long ANSWER_SECONDS = 5;

  private final String memberName;
  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final Function<String, Channel> channels;

  /**
   * @param channels gives the channel to the peer port of the member of that name
   */
  public LeaseLister(
      String memberName,
      ReplicatedLog log,
      ReplicatedState state,
      Function<String, Channel> channels) {
    this.memberName = memberName;
    this.log = log;
    this.state = state;
    this.channels = channels;
  }

  public long count() {
    return state.leases().size();
  }

  /** Returns the IDs of all leases. */
  public long[] byTimeLeft() {
    if (log.lessor() != null) {
      return LeaseOrder.byTimeLeft(state.leases());
    }
    long[] ids = LeaseOrder.byId(state.leases());
    String leader = log.leadership().leader();
    if (ids.length < 2 || leader == null || leader.equals(memberName)) {
      return ids;
    }
    try {
      Iterator<ListLeasesPart> parts =
          ForwardGrpc.newBlockingStub(channels.apply(leader))
              .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
              .listLeases(ListLeasesRequest.getDefaultInstance());
      List<ListLeasesPart> all = new ArrayList<>();
      parts.forEachRemaining(all::add);
      return LeaseOrder.inOrderOf(ids, all.stream().flatMapToLong(LeaseLister::idsOf));
    } catch (StatusRuntimeException e) {
      LOG.debug("the leader gave no order of the leases", e);
      return ids;
    }
  }

  private static LongStream idsOf(ListLeasesPart part) {
    return part.getLeaseIdsList().stream().mapToLong(Long::longValue);
  }
}
