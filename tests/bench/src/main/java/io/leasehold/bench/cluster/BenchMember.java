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

  /** Holds the load's TLS configurations, for HTTP/2 and HTTP/1.1, with the same certificate. */
  record LoadTls(SslContext grpc, SslContext json) {}

  /** Represents a member that this program started. Without TLS, the load uses plain text. */
  BenchMember(MemberProcess process, BenchTarget target, @Nullable LoadTls tlsOfLoad) {
    this.name = process.name();
    this.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), process.clientPort());
    this.process = process;
    this.target = target;
    this.foreignPid = 0;
    this.tlsOfLoad = tlsOfLoad;
    this.channel = process.channel();
  }

  /** Connects to an external member at {@code host:port}. The PID is 0 if it is unknown. */
  BenchMember(String endpoint, long pid) {
    this.name = endpoint.replaceFirst("^http://", "");
    int colon = name.lastIndexOf(':');
    try {
      int port = Integer.parseInt(name.substring(colon + 1));
      this.address = new InetSocketAddress(name.substring(0, Math.max(0, colon)), port);
    } catch (IllegalArgumentException e) {
      throw new BenchException("--endpoints " + endpoint + ": not HOST:PORT", e);
    }
    this.process = null;
    this.target = null;
    this.foreignPid = pid;
    this.tlsOfLoad = null;
    this.channel =
        NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
            .usePlaintext()
            .build();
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
    maintenance(DEFRAGMENT_SECONDS_MAX).defragment(DefragmentRequest.getDefaultInstance());
    return status().getDbSize();
  }

  void moveLeaderTo(long memberId) {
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
    return target == BenchTarget.LEASEHOLD || target == BenchTarget.FORMER;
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
    return new BenchException(name + " was not started by bench: leave --endpoints out");
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
