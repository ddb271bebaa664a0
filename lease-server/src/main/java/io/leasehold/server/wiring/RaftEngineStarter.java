package io.leasehold.server.wiring;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.leasehold.core.member.Membership;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.ClusterMembers;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.RaftStartException;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.directory.DataDirectory;
import io.leasehold.raft.start.RaftMember;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.port.PeerTls;
import io.leasehold.tls.port.TlsPort;
import io.leasehold.tls.time.SystemInstantSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts this member's Raft engine and peer TLS from the server settings. */
public final class RaftEngineStarter implements MemberEngine.Starter {
  private static final Logger LOG = LoggerFactory.getLogger(RaftEngineStarter.class);

  private final Environment environment;

  public RaftEngineStarter(Environment environment) {
    this.environment = environment;
  }

  @Override
  public MemberEngine start(
      ServerConfig config,
      Function<Replica, List<BindableService>> peerServices,
      ReplicaObserver observer,
      FatalErrorHandler fatal)
      throws StartException {
    RaftMemberConfig memberConfig = memberConfig(config);
    PeerTls tls = peerTls(config);
    try {
      RaftMember member =
          RaftMember.start(
              memberConfig,
              environment,
              tls,
              replica -> peerServices.apply(checkPeerPort(config, replica)),
              observer,
              fatal);
      markVariables(config);
      ClusterMembers members =
          config.cluster().isPeerPortTemporary()
              ? new SingleMemberGuard(member.members())
              : member.members();
      return new RaftEngine(member, members, tls);
    } catch (NotAloneException e) {
      tls.close();
      throw new StartException(
          "--listen-peer-urls: has port 0, but the cluster has other members; specify the port that they connect to");
    } catch (RaftStartException e) {
      tls.close();
      throw new StartException(e.error());
    } catch (RuntimeException e) {
      tls.close();
      throw e;
    }
  }

  /** Runs once the state is open, and before the member tells other members its address. */
  private static Replica checkPeerPort(ServerConfig config, Replica replica) {
    if (config.cluster().isPeerPortTemporary()
        && replica.state().memberships().stream().filter(Membership::isPresent).count() > 1) {
      throw new NotAloneException();
    }
    return replica;
  }

  /** Aborts the start of a member that has peer port 0 in a cluster of several members. */
  private static final class NotAloneException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Returns why the engine would refuse the data directory; null if not. Writes nothing. */
  public static @Nullable String objection(ServerConfig config) {
    return RaftMember.objection(memberConfig(config));
  }

  private static void markVariables(ServerConfig config) {
    try {
      DataDirectory.markVariables(config.dataDirectory());
    } catch (IOException e) {
      LOG.warn("cannot record that this member applies ETCD_* variables: {}", e.toString());
    }
  }

  private PeerTls peerTls(ServerConfig config) throws StartException {
    TlsSettings settings = config.security().peer();
    if (settings == null) {
      return PeerTls.plainText();
    }
    HttpUrl own = config.cluster().initialMembers().get(config.name());
    try {
      return new PeerTls(
          new TlsPort(
              "peer",
              settings,
              config.security().takesPlainText(),
              Set.of(),
              new SystemInstantSource(),
              environment.clock()::nanoTime),
          own != null && own.isTls());
    } catch (TlsException e) {
      throw new StartException(String.valueOf(e.getMessage()));
    }
  }

  private static RaftMemberConfig memberConfig(ServerConfig config) {
    SortedMap<String, PeerAddress> members = new TreeMap<>();
    config.cluster().initialMembers().forEach((name, url) -> members.put(name, address(url)));
    return new RaftMemberConfig(
        config.name(),
        config.dataDirectory(),
        address(config.cluster().listenPeer()),
        members,
        config.cluster().isExisting()
            ? RaftMemberConfig.ClusterState.EXISTING
            : RaftMemberConfig.ClusterState.NEW,
        config.cluster().token(),
        config.clientPort().advertisedUrls().stream().map(HttpUrl::toString).toList(),
        config.engine(),
        config.cluster().isReplacement(),
        config.cluster().autoReplaces(),
        config.cluster().bootstrapsWithMajority());
  }

  private static PeerAddress address(HttpUrl url) {
    return new PeerAddress(url.host(), url.port());
  }

  private record RaftEngine(RaftMember member, ClusterMembers members, PeerTls tls)
      implements MemberEngine {
    @Override
    public Replica replica() {
      return member.replica();
    }

    @Override
    public Channel channel(String memberName) {
      return member.network().channel(memberName);
    }

    @Override
    public long clusterId() {
      return member.clusterId();
    }

    @Override
    public long memberId(String memberName) {
      return member.memberId(memberName);
    }

    @Override
    public @Nullable TlsPort peerTls() {
      return tls.port();
    }

    @Override
    public void close(Duration transferMax) {
      member.close(transferMax);
      tls.close();
    }
  }
}
