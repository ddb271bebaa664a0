package io.leasehold.raft.jraft.rpc;

import com.alipay.sofa.jraft.util.Endpoint;
import io.grpc.ClientInterceptor;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.member.PeerGuard;
import io.leasehold.raft.net.PeerRoutes;
import io.leasehold.raft.net.PeerTraffic;
import io.leasehold.tls.port.PeerTls;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntSupplier;

/**
 * Holds the components shared by one member's peer links.
 *
 * @param identity identifies this member on each call
 * @param guard stamps and checks each frame
 * @param tls secures the connections
 * @param others the members known at startup; their links open at once, so that an election need
 *     not wait for them
 * @param loops serve only the links that carry entries; responses to entries are handled there and
 *     may wait for JRaft's locks
 * @param routes resolves the addresses of peers
 * @param stickiness decides whether this member may request votes
 * @param lease released before another member is asked to campaign
 * @param replicators started together with the links
 * @param heartbeats observes acknowledged heartbeats
 * @param appends observes requests sent to followers
 * @param timer handles timeouts and broken links
 * @param callbacks runs callbacks for which JRaft supplies no executor
 * @param silenceNanos a link with outstanding calls that receives nothing for this long is reopened
 * @param voteMillis how long the answer to a vote request may take
 */
public record PeerLinkContext(
    ClientInterceptor identity,
    PeerGuard guard,
    PeerTls tls,
    List<PeerAddress> others,
    EventLoopGroup loops,
    PeerRoutes routes,
    LeaderStickiness stickiness,
    LeaderLease lease,
    Replicators replicators,
    HeartbeatListener heartbeats,
    AppendListener appends,
    PeerTraffic traffic,
    NanoClock clock,
    ScheduledExecutorService timer,
    Executor callbacks,
    long silenceNanos,
    IntSupplier voteMillis) {

  /** Returns the address of an endpoint; host names are kept as they are. */
  static PeerAddress address(Endpoint endpoint) {
    return new PeerAddress(endpoint.getIp(), endpoint.getPort());
  }
}
