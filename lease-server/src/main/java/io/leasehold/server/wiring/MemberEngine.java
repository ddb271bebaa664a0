package io.leasehold.server.wiring;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.tls.port.TlsPort;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives the server access to this member's Raft engine: the replica, the membership and the
 * channels to other members.
 */
public interface MemberEngine {
  Replica replica();

  /** Returns the channel to the peer port of the member of that name. */
  Channel channel(String memberName);

  long clusterId();

  /** Returns the ID under which clients know the member of that name. */
  long memberId(String memberName);

  /** Returns the membership and the operations that change it. */
  ClusterMembers members();

  /** Returns the peer port's TLS; null if members use plain text. */
  default @Nullable TlsPort peerTls() {
    return null;
  }

  /** Transfers leadership, if held, within the timeout, then stops. Blocks. */
  void close(Duration transferMax);

  interface Starter {
    /**
     * Starts an engine. Blocks.
     *
     * @param peerServices additional services on the peer port
     * @param fatal receives the reason why this member must stop at once
     */
    MemberEngine start(
        ServerConfig config,
        Function<Replica, List<BindableService>> peerServices,
        ReplicaObserver observer,
        FatalErrorHandler fatal)
        throws StartException;
  }
}
