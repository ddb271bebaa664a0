package io.leasehold.raft.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.net.PeerConnection;
import io.leasehold.raft.net.PeerNetwork;
import io.leasehold.raft.net.PeerRoutes;
import io.leasehold.raft.net.UnknownMemberChannel;
import io.leasehold.tls.port.PeerTls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds one connection to each other member for non-Raft traffic. A connection opens on first use
 * and closes when its member leaves the cluster. Any thread.
 */
public final class PeerChannels implements PeerNetwork, AutoCloseable {
  private final Roster roster;
  private final PeerAddress own;
  private final PeerRoutes routes;
  private final ClientInterceptor identity;
  private final PeerTls tls;
  private final NanoClock clock;

  /** Keyed by the member's Raft address. */
  @GuardedBy("itself")
  private final Map<PeerAddress, PeerConnection> connections = new HashMap<>();

  private boolean isClosed;

  /**
   * @param own where this member's own peer port is reached
   */
  public PeerChannels(
      Roster roster,
      PeerAddress own,
      PeerRoutes routes,
      ClientInterceptor identity,
      PeerTls tls,
      NanoClock clock) {
    this.roster = roster;
    this.own = own;
    this.routes = routes;
    this.identity = identity;
    this.tls = tls;
    this.clock = clock;
  }

  @Override
  public Channel channel(String memberName) {
    PeerAddress peer;
    try {
      peer = roster.raftAddressOf(memberName);
    } catch (IllegalArgumentException e) {
      return new UnknownMemberChannel(memberName);
    }
    synchronized (connections) {
      PeerConnection connection = connections.get(peer);
      if (connection == null) {
        connection = connect(peer);
        connections.put(peer, connection);
      }
      return connection;
    }
  }

  /** As {@link PeerConnection#refused}. */
  public void refused(String memberName) {
    if (channel(memberName) instanceof PeerConnection connection) {
      connection.refused();
    }
  }

  private PeerConnection connect(PeerAddress peer) {
    // No route leads from a member to itself.
    PeerRoutes way = peer.equals(roster.own().raftAddress()) ? self -> own : routes;
    PeerConnection connection =
        new PeerConnection(peer, way, PeerIdentity.addressedTo(peer, identity), tls, clock);
    if (isClosed) {
      connection.close();
    }
    return connection;
  }

  /** Retries failed connections now, skipping gRPC's backoff. Call periodically. */
  public void skipBackoff() {
    List<PeerConnection> current;
    synchronized (connections) {
      connections
          .entrySet()
          .removeIf(
              known -> {
                boolean hasLeft =
                    roster.at(known.getKey()) == null
                        && !known.getKey().equals(roster.own().raftAddress());
                if (hasLeft) {
                  known.getValue().close();
                }
                return hasLeft;
              });
      current = List.copyOf(connections.values());
    }
    current.forEach(PeerConnection::skipBackoff);
  }

  @Override
  public void close() {
    List<PeerConnection> current;
    synchronized (connections) {
      isClosed = true;
      current = List.copyOf(connections.values());
    }
    current.forEach(PeerConnection::close);
  }
}
