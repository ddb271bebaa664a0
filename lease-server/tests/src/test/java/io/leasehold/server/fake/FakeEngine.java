package io.leasehold.server.fake;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.leasehold.core.state.MemberRecord;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.wiring.MemberEngine;
import io.leasehold.server.wiring.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Runs a fake replica with a real peer port on loopback. */
public final class FakeEngine implements MemberEngine {
  private final FakeReplica replica;
  private final Server peerServer;
  private final Map<String, Integer> peerPorts;
  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final FakeMembers members;

  private FakeEngine(FakeReplica replica, Server peerServer, Map<String, Integer> peerPorts) {
    this.replica = replica;
    this.peerServer = peerServer;
    this.peerPorts = peerPorts;
    List<ClusterMembers.Member> first = new ArrayList<>();
    for (MemberRecord member : replica.members()) {
      first.add(
          new ClusterMembers.Member(
              memberId(member.name()),
              member.name(),
              // Where the settings of the test cluster say that it is.
              "http://localhost:" + (first.size() + 1),
              member.clientUrls(),
              false,
              0));
    }
    this.members = new FakeMembers(first);
  }

  /**
   * Returns what starts the engine of a member.
   *
   * @param peerPorts where members publish their ports; shared by all
   */
  public static MemberEngine.Starter starter(FakeCluster cluster, Map<String, Integer> peerPorts) {
    return (ServerConfig config,
        Function<Replica, List<BindableService>> peerServices,
        ReplicaObserver observer,
        FatalErrorHandler fatal) -> start(cluster.replica(config.name()), peerServices, peerPorts);
  }

  private static FakeEngine start(
      FakeReplica replica,
      Function<Replica, List<BindableService>> peerServices,
      Map<String, Integer> peerPorts)
      throws StartException {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    peerServices.apply(replica).forEach(builder::addService);
    try {
      Server server = builder.directExecutor().build().start();
      peerPorts.put(replica.name(), server.getPort());
      return new FakeEngine(replica, server, peerPorts);
    } catch (IOException e) {
      throw new StartException(String.valueOf(e.getMessage()));
    }
  }

  /** Closes the connections to another member; they reopen on next use. */
  public void cutConnections(String memberName) {
    ManagedChannel channel = channels.remove(memberName);
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  @Override
  public FakeReplica replica() {
    return replica;
  }

  @Override
  public Channel channel(String memberName) {
    return channels.computeIfAbsent(
        memberName,
        name ->
            NettyChannelBuilder.forAddress(
                    new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), peerPorts.getOrDefault(name, 1)))
                .usePlaintext()
                .build());
  }

  @Override
  public long clusterId() {
    return 77;
  }

  @Override
  public long memberId(String memberName) {
    return Math.abs((long) memberName.hashCode()) + 1;
  }

  @Override
  public FakeMembers members() {
    return members;
  }

  @Override
  public void close(Duration transferMax) {
    channels.values().forEach(ManagedChannel::shutdownNow);
    peerServer.shutdownNow();
    replica.close();
  }
}
