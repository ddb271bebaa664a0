package io.leasehold.raft.join;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.RaftMemberConfig;
import io.leasehold.raft.directory.ClusterIdentity;
import io.leasehold.raft.member.Peer;
import io.leasehold.raft.member.PeerChannels;
import io.leasehold.raft.member.PeerIdentity;
import io.leasehold.raft.member.Roster;
import io.leasehold.raft.member.TwinFinder;
import io.leasehold.raft.proto.v1.HelloReply;
import io.leasehold.raft.proto.v1.HelloRequest;
import io.leasehold.raft.proto.v1.MembershipGrpc;
import io.leasehold.raft.proto.v1.RegisterReply;
import io.leasehold.raft.proto.v1.RegisterRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls the {@code MembershipService} of other members for a member that joins. Blocks. */
public final class MembershipClient {
  static final long CALL_MILLIS_MAX = 1000;

  /** The leader may first ask for a twin of this member. */
  private static final long REGISTER_CALL_MILLIS_MAX = 2000;

  /** A call that adds a voter returns only once the voter has caught up. */
  private static final long REPLACE_CALL_MILLIS_MAX = 10_000;

  private final Roster roster;
  private final PeerChannels channels;
  private final Function<PeerAddress, ManagedChannel> newChannels;
  private final BiConsumer<String, String> reportedPeerUrls;
  private final RegisterRequest own;
  private final TwinFinder twins;
  private final String ownPeerUrl;
  private final Map<String, String> namesByUrl = new ConcurrentHashMap<>();

  /**
   * @param identity that of the data directory
   * @param newChannels opens a channel to a peer port
   * @param reportedPeerUrls receives a member's name and the peer URL that another member reports
   *     for it
   */
  public MembershipClient(
      RaftMemberConfig config,
      Roster roster,
      String identity,
      TwinFinder twins,
      boolean usesTls,
      PeerChannels channels,
      Function<PeerAddress, ManagedChannel> newChannels,
      BiConsumer<String, String> reportedPeerUrls) {
    this.roster = roster;
    config.initialCluster().forEach((name, address) -> namesByUrl.put(address.url(), name));
    namesByUrl.remove(config.ownAddress().url());
    this.channels = channels;
    this.newChannels = newChannels;
    this.twins = twins;
    this.ownPeerUrl = (usesTls ? "https://" : "http://") + config.ownAddress();
    this.reportedPeerUrls = reportedPeerUrls;
    this.own =
        RegisterRequest.newBuilder()
            .setClusterId(roster.own().cluster().id())
            .setName(config.name())
            .setIdentity(identity)
            .addAllClientUrls(config.clientUrls())
            .setPeerUrl(config.ownAddress().url())
            .setVersion(ClusterVersion.NEWEST)
            .setMemberId(roster.own().addedId())
            .setProcess(twins.process())
            .build();
  }

  /** Returns this member's peer URL, with the scheme that it dials. */
  String ownPeerUrl() {
    return ownPeerUrl;
  }

  /** Asks a peer URL whether another process runs there with this member's directory. */
  CompletableFuture<TwinFinder.@Nullable Twin> findTwin(String url) {
    return twins.find(url, own.getName(), own.getIdentity(), twins.process(), CALL_MILLIS_MAX);
  }

  /** As {@link PeerChannels#refused}. */
  void reconnect(String peer) {
    channels.refused(peer);
  }

  /**
   * Asks a member who it is; returns null if it does not answer.
   *
   * @param otherIncarnation receives the process that refuses this member's incarnation
   */
  @Nullable HelloReply hello(String peer, Consumer<Peer> otherIncarnation) {
    HelloRequest request =
        HelloRequest.newBuilder().setClusterId(own.getClusterId()).setName(own.getName()).build();
    try {
      return stub(channels.channel(peer), CALL_MILLIS_MAX).hello(request);
    } catch (StatusRuntimeException e) {
      Metadata trailers = e.getTrailers();
      Peer refusing = trailers == null ? null : PeerIdentity.peerOf(trailers);
      if (refusing != null) {
        otherIncarnation.accept(refusing);
      }
      return null;
    }
  }

  /**
   * Returns the peer URLs that the settings or other members give for names that the roster lacks.
   * Such a member was either added or removed.
   */
  List<String> unlistedUrls() {
    return namesByUrl.entrySet().stream()
        .filter(known -> roster.named(known.getValue()) == null)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Asks a member to register this one, and follows its reply to a leader that the roster does not
   * lead to. Returns null if the last member asked does not answer.
   *
   * @param replace whether this member replaces its former identity
   * @param running whether its Raft node runs
   */
  @Nullable RegisterReply register(String peer, boolean replace, boolean running) {
    RegisterRequest request = own.toBuilder().setRunning(running).build();
    RegisterReply reply = register(channels.channel(peer), request, replace);
    // If it names the member that was called, another one has that member's former address.
    return reply != null
            && (reply.getLeader().equals(peer) || roster.named(reply.getLeader()) == null)
        ? follow(reply, request, replace)
        : reply;
  }

  /**
   * As {@link #register(String, boolean, boolean)}, at one of the {@link #unlistedUrls}. A refusal
   * from there counts only if it names this cluster, since a stranger may have the address of a
   * removed member.
   */
  @Nullable RegisterReply registerUnlisted(String url, boolean replace, boolean running) {
    RegisterRequest request = own.toBuilder().setRunning(running).build();
    RegisterReply reply = registerAt(url, request, replace);
    if (reply == null) {
      return null;
    }
    if (reply.getResult() != RegisterReply.Result.REFUSED) {
      return Objects.requireNonNullElse(follow(reply, request, replace), reply);
    }
    ClusterIdentity formed = ClusterIdentity.of(reply.getCluster());
    return formed != null && formed.id() == own.getClusterId() ? reply : null;
  }

  private @Nullable RegisterReply follow(
      RegisterReply reply, RegisterRequest request, boolean replace) {
    String url = reply.getPeerUrlsMap().get(reply.getLeader());
    return url == null ? reply : registerAt(url, request, replace);
  }

  private @Nullable RegisterReply registerAt(String url, RegisterRequest request, boolean replace) {
    ManagedChannel channel = newChannels.apply(PeerAddress.ofUrl(url));
    try {
      return register(channel, request, replace);
    } finally {
      channel.shutdownNow();
    }
  }

  private @Nullable RegisterReply register(Channel to, RegisterRequest request, boolean replace) {
    try {
      RegisterReply reply =
          replace
              ? stub(to, REPLACE_CALL_MILLIS_MAX).replace(request)
              : stub(to, REGISTER_CALL_MILLIS_MAX).register(request);
      reply
          .getPeerUrlsMap()
          .forEach(
              (name, url) -> {
                if (!name.equals(own.getName())) {
                  namesByUrl.put(url, name);
                  reportedPeerUrls.accept(name, url);
                }
              });
      return reply;
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  private static MembershipGrpc.MembershipBlockingStub stub(Channel to, long timeoutMillis) {
    return MembershipGrpc.newBlockingStub(to)
        .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
  }
}
