package io.leasehold.jepsen.client;

import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.client.LeaseClient;
import io.leasehold.jepsen.cluster.FaultCluster;
import io.leasehold.sockets.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two client connections to each member in a fault run: one for calls, and one for slowly
 * read streams. Connections never retry and fail fast while the member is down, so each request's
 * outcome is known exactly. Thread-safe.
 */
public final class Connections implements AutoCloseable {
  private static final int ANSWER_BYTES_MAX = 1 << 28;

  /** Flow-control window per stream; on other connections it is 1 MiB. */
  private static final int NARROW_WINDOW_BYTES = 16 << 10;

  private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
  private final Map<String, ManagedChannel> narrowChannels = new LinkedHashMap<>();

  private final Map<String, HostPort> endpoints = new LinkedHashMap<>();
  private final UnaryOperator<LeaseClient.Builder> security;

  public Connections(FaultCluster cluster) {
    security = cluster::secure;
    SslContext tls = cluster.tlsOfClients();
    cluster.regulars().forEach(member -> add(member.name(), member.machine().client(), tls));
  }

  public Connections(Map<String, HostPort> endpoints) {
    security = UnaryOperator.identity();
    endpoints.forEach((member, endpoint) -> add(member, endpoint, null));
  }

  private void add(String member, HostPort endpoint, @Nullable SslContext tls) {
    endpoints.put(member, endpoint);
    channels.put(member, channel(endpoint, tls).build());
    narrowChannels.put(
        member, channel(endpoint, tls).flowControlWindow(NARROW_WINDOW_BYTES).build());
  }

  private static NettyChannelBuilder channel(HostPort endpoint, @Nullable SslContext tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
            .disableRetry()
            .maxInboundMessageSize(ANSWER_BYTES_MAX);
    return tls == null ? builder.usePlaintext() : builder.sslContext(tls);
  }

  public List<String> members() {
    return List.copyOf(channels.keySet());
  }

  /** Returns a new Java client that uses only the given members. */
  public LeaseClient javaClient(List<String> members) {
    String[] addresses =
        members.stream().map(endpoints::get).map(String::valueOf).toArray(String[]::new);
    return security.apply(LeaseClient.builder(addresses)).discoverMembers(false).build();
  }

  /** Returns the connection to a member, reconnecting immediately if it is down. */
  public Channel to(String member) {
    return to(member, channels);
  }

  /**
   * Like {@link #to}, but returns a connection with a small flow-control window, so unread data
   * backs up in the member.
   */
  Channel narrowTo(String member) {
    return to(member, narrowChannels);
  }

  private static Channel to(String member, Map<String, ManagedChannel> channels) {
    ManagedChannel channel = channels.get(member);
    if (channel == null) {
      throw new IllegalArgumentException("no member " + member);
    }
    // Do not wait out the reconnect backoff for a member that was down.
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    return channel;
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    narrowChannels.values().forEach(ManagedChannel::shutdownNow);
  }
}
