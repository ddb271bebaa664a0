package io.leasehold.server.fake;

import static io.leasehold.core.Polling.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Environment;
import io.leasehold.server.LeaseholdServer;
import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.wiring.StartException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs real servers over fake replicas, and provides clients for them. The first member leads. */
public final class TestCluster implements AutoCloseable {
  private static final int ELECTION_TIMEOUT_MILLIS = 500;

  private static final List<String> IN_PLAIN_TEXT =
      List.of(
          "--listen-client-urls",
          "http://127.0.0.1:0",
          "--listen-metrics-urls",
          "http://127.0.0.1:0");

  /** Limits each call. The deadline of a stub would limit all its calls together. */
  private static final ClientInterceptor CALL_DEADLINE =
      new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
          return next.newCall(
              method,
              options.getDeadline() == null
                  ? options.withDeadlineAfter(20, TimeUnit.SECONDS)
                  : options);
        }
      };

  private final FakeCluster replicas;
  private final Map<String, LeaseholdServer> servers = new LinkedHashMap<>();
  private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
  private final Map<String, ManagedChannel> sharedChannels = new ConcurrentHashMap<>();
  private final FastForwardClock clock;

  private TestCluster(FakeCluster replicas, NanoClock clock) {
    this.clock = new FastForwardClock(clock);
    this.replicas = replicas;
  }

  /** Starts members with these names and lets the first lead. */
  public static TestCluster start(String... names) {
    return led(startWithoutLeader(names), names);
  }

  /**
   * Elects the first member, and waits for the read barrier with which each member catches up. A
   * member that a test kept from applying before that barrier would pass no write on.
   */
  private static TestCluster led(TestCluster cluster, String... names) {
    cluster.elect(names[0]);
    for (String name : names) {
      await().until(() -> cluster.replica(name).barriers() > 0);
    }
    return cluster;
  }

  /** As {@link #start(String...)}, with further settings of the members. */
  public static TestCluster startWith(List<String> flags, String... names) {
    List<String> all = new ArrayList<>(IN_PLAIN_TEXT);
    all.addAll(flags);
    return led(startWithoutLeader(Environment.ofProcess().clock(), all, names), names);
  }

  /** Starts members with these names. */
  public static TestCluster startWithoutLeader(String... names) {
    return startWithoutLeader(Environment.ofProcess().clock(), IN_PLAIN_TEXT, names);
  }

  /**
   * Starts one member that leads.
   *
   * @param listening the settings that say where it listens and how
   */
  public static TestCluster startListening(List<String> listening) {
    return led(startWithoutLeader(Environment.ofProcess().clock(), listening, "n1"), "n1");
  }

  /** As {@link #start(String...)}, with time as the test sees it. */
  public static TestCluster startAt(NanoClock clock, String... names) {
    return led(startWithoutLeader(clock, IN_PLAIN_TEXT, names), names);
  }

  private static TestCluster startWithoutLeader(
      NanoClock clock, List<String> listening, String... names) {
    FakeCluster replicas =
        new FakeCluster(
            System::nanoTime, TimeUnit.MILLISECONDS.toNanos(ELECTION_TIMEOUT_MILLIS), names);
    TestCluster cluster = new TestCluster(replicas, clock);
    Environment process = Environment.ofProcess();
    Environment environment =
        new Environment(cluster.clock, process.leaseClock(), process.random(), process.routes());
    Map<String, Integer> peerPorts = new ConcurrentHashMap<>();
    String initialCluster =
        Stream.of(names)
            .map(name -> name + "=http://localhost:" + (1 + List.of(names).indexOf(name)))
            .collect(Collectors.joining(","));
    for (String name : names) {
      List<String> settings = new ArrayList<>(listening);
      settings.addAll(
          List.of(
              "--name",
              name,
              "--initial-cluster",
              initialCluster,
              "--watch-progress-notify-interval",
              "100ms",
              "--bcrypt-cost",
              "4",
              "--heartbeat-interval",
              "50",
              "--election-timeout",
              String.valueOf(ELECTION_TIMEOUT_MILLIS)));
      try {
        ServerConfig config = ServerConfig.of(settings, Map.of());
        cluster.servers.put(
            name,
            LeaseholdServer.start(
                config,
                FakeEngine.starter(replicas, peerPorts),
                environment,
                why -> {
                  throw new AssertionError(why.line(), why.cause());
                }));
      } catch (ConfigurationException | StartException e) {
        throw new AssertionError(name + " does not start", e);
      }
    }
    return cluster;
  }

  public FakeCluster replicas() {
    return replicas;
  }

  public FakeReplica replica(String name) {
    return replicas.replica(name);
  }

  public LeaseholdServer server(String name) {
    return servers.get(name);
  }

  public FakeEngine engine(String name) {
    return (FakeEngine) server(name).engine();
  }

  /** Makes a member leader and waits until all members know. */
  public void elect(@Nullable String name) {
    replicas.elect(name);
    for (String member : servers.keySet()) {
      await().until(() -> Objects.equals(replica(member).leadership().leader(), name));
    }
    if (name != null) {
      await().until(() -> replica(name).lessor() != null);
    }
  }

  /**
   * Lets the deadline of the next request pass within a second. Leases keep their time. Call once.
   */
  public void fastForwardDeadline() {
    clock.gain(RequestRouter.DEADLINE_NANOS);
  }

  /** Returns a new connection to a member. */
  public ManagedChannel channel(String name) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), server(name).clientPort()))
            .usePlaintext()
            .build();
    channels.add(channel);
    return channel;
  }

  /** Returns the same connection each time, for calls in a loop. */
  public Channel sharedChannel(String name) {
    return sharedChannels.computeIfAbsent(name, this::channel);
  }

  /** Returns a member's metrics. */
  public String metrics(String name) {
    URI page = URI.create("http://127.0.0.1:" + server(name).adminPort() + "/metrics");
    try (InputStream in = page.toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns one metric; its name includes its labels. */
  public double metric(String name, String metric) {
    return metrics(name)
        .lines()
        .filter(line -> line.startsWith(metric + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(metric.length() + 1)))
        .findFirst()
        .orElseThrow();
  }

  public LeaseGrpc.LeaseBlockingStub leases(String name) {
    return LeaseGrpc.newBlockingStub(channel(name)).withInterceptors(CALL_DEADLINE);
  }

  public RenewalsGrpc.RenewalsStub renewals(String name) {
    return RenewalsGrpc.newStub(channel(name));
  }

  public KVGrpc.KVBlockingStub keys(String name) {
    return KVGrpc.newBlockingStub(channel(name)).withInterceptors(CALL_DEADLINE);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance(String name) {
    return MaintenanceGrpc.newBlockingStub(channel(name));
  }

  /** Writes a key through a member, and returns the revision. */
  public long put(String name, String key, String value) {
    return KVGrpc.newBlockingStub(sharedChannel(name))
        .withInterceptors(CALL_DEADLINE)
        .put(KeyCalls.putRequest(key, value).build())
        .getHeader()
        .getRevision();
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.values().forEach(LeaseholdServer::close);
    replicas.close();
  }
}
