package io.leasehold.bench.cluster;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Represents one member under test, with a connection for status requests. Main thread only. */
public final class BenchMember implements AutoCloseable {
  private static final long CALL_SECONDS_MAX = 2;
  private static final long TRANSFER_SECONDS_MAX = 10;
  private static final long DEFRAGMENT_SECONDS_MAX = 600;

  private final String name;
  private final InetSocketAddress address;
  private final @Nullable MemberProcess process;
  private final @Nullable BenchTarget target;
  private final long foreignPid;
  private final @Nullable LoadTls tlsOfLoad;
  private final ManagedChannel channel;

  private BenchMember(
      String name,
      InetSocketAddress address,
      @Nullable MemberProcess process,
      @Nullable BenchTarget target,
      long foreignPid,
      @Nullable SslContext tls,
      @Nullable LoadTls tlsOfLoad) {
    this.name = name;
    this.address = address;
    this.process = process;
    this.target = target;
    this.foreignPid = foreignPid;
    this.tlsOfLoad = tlsOfLoad;
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .maxInboundMessageSize(Integer.MAX_VALUE);
    this.channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  /**
   * @param tls for {@link #channel}; null for plain text
   * @param tlsOfLoad for load; null for plain text
   */
  static BenchMember ofOurs(
      MemberProcess process,
      BenchTarget target,
      @Nullable SslContext tls,
      @Nullable LoadTls tlsOfLoad) {
    return new BenchMember(
        process.name(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), process.clientPort()),
        process,
        target,
        0,
        tls,
        tlsOfLoad);
  }

  /**
   * @param endpoint as {@code host:port}
   * @param pid 0 when its process is not known
   */
  static BenchMember at(String endpoint, long pid) {
    String bare = endpoint.replaceFirst("^http://", "");
    int colon = bare.lastIndexOf(':');
    try {
      int port = Integer.parseInt(bare.substring(colon + 1));
      return new BenchMember(
          bare,
          new InetSocketAddress(bare.substring(0, Math.max(0, colon)), port),
          null,
          null,
          pid,
          null,
          null);
    } catch (IllegalArgumentException e) {
      throw new BenchException("--endpoints " + endpoint + ": not HOST:PORT", e);
    }
  }

  public String name() {
    return name;
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Returns the load's TLS configuration for gRPC; null for plain text. */
  public @Nullable SslContext tlsOfLoad() {
    return tlsOfLoad == null ? null : tlsOfLoad.grpc();
  }

  /** Returns the load's TLS configuration for HTTP/1.1; null for plain text. */
  public @Nullable SslContext tlsOfJsonLoad() {
    return tlsOfLoad == null ? null : tlsOfLoad.json();
  }

  /** For calls that are no load. */
  public ManagedChannel channel() {
    return channel;
  }

  public StatusResponse status() {
    channel.resetConnectBackoff();
    return maintenance(CALL_SECONDS_MAX).status(StatusRequest.getDefaultInstance());
  }

  /** Returns the member's status; null if it does not respond. */
  @Nullable StatusResponse statusOrNull() {
    try {
      return process != null && !process.isRunning() ? null : status();
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  /** Returns the size of its state on disk, after free space is reclaimed. */
  public long storedBytes() {
    var unused =
        maintenance(DEFRAGMENT_SECONDS_MAX).defragment(DefragmentRequest.getDefaultInstance());
    return status().getDbSize();
  }

  void moveLeaderTo(long memberId) {
    var unused =
        maintenance(TRANSFER_SECONDS_MAX)
            .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(memberId).build());
  }

  private MaintenanceGrpc.MaintenanceBlockingStub maintenance(long seconds) {
    return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(seconds, TimeUnit.SECONDS);
  }

  /** Returns its PID; 0 if it is not running or the PID is unknown. */
  public long pid() {
    return process == null ? foreignPid : process.pid();
  }

  /** Returns its process; throws for an external member. */
  public MemberProcess process() {
    if (process == null) {
      throw notOurs();
    }
    return process;
  }

  /** Returns how many snapshots it has made since it started; throws when it is not ours. */
  public long snapshots() {
    if (target == null) {
      throw notOurs();
    }
    return (long) metric(target.snapshotsMetric());
  }

  /** Returns whether this is a Leasehold member, with Leasehold's metrics. */
  public boolean isLeasehold() {
    return target == BenchTarget.LEASEHOLD;
  }

  /** Returns one of its metrics; throws when it is not ours. */
  public double metric(String metric) {
    return metrics(List.of(metric)).get(0);
  }

  /** Returns metrics as they were at one moment, named with their labels; throws when not ours. */
  public List<Double> metrics(List<String> metrics) {
    try {
      String page = MetricsPage.text(process());
      List<Double> values = new ArrayList<>();
      for (String metric : metrics) {
        values.add(MetricsPage.value(page, metric));
      }
      return values;
    } catch (IOException e) {
      throw new BenchException(name + " does not say " + metrics + ": " + e, e);
    }
  }

  private BenchException notOurs() {
    return new BenchException(name + " is none of ours: leave --endpoints out");
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
