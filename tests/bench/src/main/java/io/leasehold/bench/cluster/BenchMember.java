package io.leasehold.bench.cluster;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Adds to a member what benchmarks read from it. Main thread only. */
public final class BenchMember extends MemberProcess {
  private static final long DEFRAGMENT_SECONDS_MAX = 600;

  private final @Nullable BenchTarget target;

  private final @Nullable LoadTls tlsOfLoad;
  private final long foreignPid;

  /** Holds the load's TLS configurations, for HTTP/2 and HTTP/1.1, with the same certificate. */
  record LoadTls(SslContext grpc, SslContext json) {}

  /** Represents a member that this program started. Without TLS, the load uses plain text. */
  BenchMember(BenchTarget target, Machine machine, Path home, @Nullable LoadTls tlsOfLoad) {
    super(target.server(), machine, home);
    this.target = target;
    this.tlsOfLoad = tlsOfLoad;
    this.foreignPid = 0;
  }

  /** Connects to an external member at {@code host:port}. The PID is 0 if it is unknown. */
  BenchMember(String endpoint, long pid) {
    super(Server.LEASEHOLD, machineAt(endpoint), Path.of(""));
    this.target = null;
    this.tlsOfLoad = null;
    this.foreignPid = pid;
  }

  private static Machine machineAt(String endpoint) {
    String name = endpoint.replaceFirst("^http://", "");
    if (!name.matches(".+:\\d{1,5}")) {
      throw new BenchException("--endpoints " + endpoint + ": not HOST:PORT");
    }
    int colon = name.lastIndexOf(':');
    return Machine.at(name, name.substring(0, colon), Integer.parseInt(name.substring(colon + 1)));
  }

  /** An external member is taken to run. */
  @Override
  public boolean isRunning() {
    return target == null || super.isRunning();
  }

  @Override
  public long pid() {
    return target == null ? foreignPid : super.pid();
  }

  public InetSocketAddress address() {
    return machine().client().address();
  }

  /** Returns the load's TLS configuration for gRPC; null for plain text. */
  public @Nullable SslContext tlsOfLoad() {
    return tlsOfLoad == null ? null : tlsOfLoad.grpc();
  }

  /** Returns the load's TLS configuration for HTTP/1.1; null for plain text. */
  public @Nullable SslContext tlsOfJsonLoad() {
    return tlsOfLoad == null ? null : tlsOfLoad.json();
  }

  /** Returns the size of its state on disk, after free space is reclaimed. */
  public long storedBytes() {
    MaintenanceGrpc.newBlockingStub(channel())
        .withDeadlineAfter(DEFRAGMENT_SECONDS_MAX, TimeUnit.SECONDS)
        .defragment(DefragmentRequest.getDefaultInstance());
    return status().getDbSize();
  }

  /** Returns this member, to be stopped or started; throws for an external member. */
  public MemberProcess process() {
    if (target == null) {
      throw notOurs();
    }
    return this;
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
      throw new BenchException(name() + " does not say " + metrics + ": " + e, e);
    }
  }

  /** Returns how many calls its clients have started. A stream counts once. */
  public double startedCalls() {
    try {
      return MetricsPage.text(process())
          .lines()
          .filter(line -> line.startsWith("grpc_server_started_total{"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    } catch (IOException e) {
      throw new BenchException(name() + " has no metrics: " + e, e);
    }
  }

  private BenchException notOurs() {
    return new BenchException(name() + " was not started by bench: leave --endpoints out");
  }
}
