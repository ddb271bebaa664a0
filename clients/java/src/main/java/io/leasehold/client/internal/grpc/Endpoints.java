package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.grpc.netty.shaded.io.netty.handler.ssl.JdkSslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.tls.net.HostResolver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members that a client knows, and which one is in use. All requests go to one member
 * until it fails, then to the next. Once resolved, a host name counts as one endpoint per member.
 * Any thread.
 */
public final class Endpoints implements AutoCloseable {
  private static final long SHUT_DOWN_MILLIS = 500;

  /** Shorter intervals are refused by etcd. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(10);

  private static final Duration PING_ANSWER_MAX = Duration.ofSeconds(3);

  /** The maximum number of members distinguished behind one host name. */
  private static final int MEMBERS_PER_NAME_MAX = 16;

  /**
   * Minimum interval between reconnects to a single address, so that failed requests cannot cause a
   * flood of connections.
   */
  private static final long RECONNECT_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Bound on the random index at which a client starts among a host name's members. */
  private static final int FIRST_MEMBER_MAX = 1 << 16;

  private final EventLoopGroup eventLoop;
  private final @Nullable SSLContext tls;
  private final @Nullable Login login;
  private final HistoryTracker history;
  private final Duration connectTimeout;
  private final MonotonicClock clock;
  private final int firstMember;
  private final EndpointSelector selector;
  private final AtomicLong reconnectedNanos;
  private final List<Consumer<Endpoint>> hearers = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isUsed = new AtomicBoolean();
  private volatile Runnable firstUse = () -> {};

  /** Endpoints that are being tested. */
  @GuardedBy("this")
  private final Set<Endpoint> candidates = new HashSet<>();

  private boolean isClosed;

  /**
   * @param tls null for plaintext
   * @param login null if requests carry no user
   */
  public Endpoints(
      List<String> addresses,
      @Nullable SSLContext tls,
      @Nullable Login login,
      HistoryTracker history,
      Duration connectTimeout,
      String threadName,
      MonotonicClock clock,
      JitterSource random) {
    this.tls = tls;
    this.login = login;
    this.history = history;
    this.connectTimeout = connectTimeout;
    this.clock = clock;
    this.reconnectedNanos = new AtomicLong(clock.nanoTime() - RECONNECT_PAUSE_NANOS);
    this.firstMember = (int) (random.nextShare() * FIRST_MEMBER_MAX);
    // The name is specific to this jar's shaded Netty, so no other Netty is affected.
    System.setProperty("io.grpc.netty.shaded.io.netty.transport.noNative", "true");
    eventLoop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
    List<Endpoint> named = new ArrayList<>();
    for (String address : new LinkedHashSet<>(addresses)) {
      named.add(connect(address, 0, members -> resolved(address, members)));
    }
    // Clients that are given the same list spread over it.
    selector = new EndpointSelector(named, (int) (random.nextShare() * named.size()), clock);
    history.track(this);
  }

  /** Makes the endpoint for one of the members behind an address. It connects when it is used. */
  @SuppressWarnings("deprecation") // its replacement, the registry, is JVM-wide
  private Endpoint connect(String address, int member, IntConsumer counted) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forTarget(HostResolver.target(address))
            .nameResolverFactory(new MemberResolver(firstMember + member, counted))
            .channelType(NioSocketChannel.class)
            .eventLoopGroup(eventLoop)
            .withOption(
                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                (int) Math.min(Integer.MAX_VALUE, connectTimeout.toMillis()))
            // Callbacks only forward their events.
            .directExecutor()
            .keepAliveTime(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveTimeout(PING_ANSWER_MAX.toMillis(), TimeUnit.MILLISECONDS)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            // This client decides what is repeated.
            .disableRetry();
    if (tls == null) {
      builder.usePlaintext();
    } else {
      builder.sslContext(new NettyTls(tls).context());
    }
    if (login != null) {
      builder.intercept(login.atMember(history.pin()));
    }
    String name = member == 0 ? address : address + Endpoint.NUMBER + (member + 1);
    // Added last, so it runs first: a known stranger gets no login either.
    return new Endpoint(name, builder.intercept(new HistoryGuard(history, name)).build());
  }

  /**
   * Appends the members that a name resolved to, so that existing positions do not change. They
   * stay if the name later resolves to fewer; several then lead to the same member.
   */
  private synchronized void resolved(String address, int members) {
    List<Endpoint> known = selector.configured();
    int before = (int) known.stream().filter(endpoint -> endpoint.isBehind(address)).count();
    int wanted = Math.min(members, MEMBERS_PER_NAME_MAX);
    if (isClosed || wanted <= before) {
      return;
    }
    List<Endpoint> more = new ArrayList<>();
    for (int member = before; member < wanted; member++) {
      more.add(connect(address, member, count -> {}));
    }
    selector.addConfigured(more);
  }

  /** Returns whether an address is configured or discovered. */
  boolean isKnown(String address) {
    return known().stream().anyMatch(endpoint -> endpoint.isBehind(address));
  }

  /** Returns the configured endpoints, then the discovered ones. */
  List<Endpoint> known() {
    return Stream.concat(selector.configured().stream(), selector.discovered().stream()).toList();
  }

  /** Closes the connections to all members but the one in use, once their calls have ended. */
  void disconnectUnused() {
    Endpoint current = selector.current();
    known().stream().filter(one -> !one.equals(current)).forEach(one -> one.channel().enterIdle());
  }

  /** Returns an endpoint to test; {@link #judge} must follow. */
  synchronized Endpoint candidate(String address) {
    Endpoint candidate = connect(address, 0, members -> {});
    candidates.add(candidate);
    if (isClosed) {
      candidate.channel().shutdownNow();
    }
    return candidate;
  }

  /** Adds a tested endpoint if it is a member of the cluster, and closes it otherwise. */
  synchronized void judge(Endpoint candidate, boolean isMember) {
    candidates.remove(candidate);
    if (isMember && !isClosed && !isKnown(candidate.address())) {
      // It may never be needed.
      candidate.channel().enterIdle();
      selector.addDiscovered(candidate);
    } else {
      candidate.channel().shutdownNow();
    }
  }

  /** Removes all discovered endpoints except those with the given addresses. */
  synchronized void retainDiscovered(Set<String> addresses) {
    for (Endpoint endpoint : selector.discovered()) {
      if (!addresses.contains(endpoint.address())) {
        selector.removeDiscovered(endpoint);
        // Calls under way may end.
        endpoint.channel().shutdown();
      }
    }
  }

  /** The JDK's TLS for HTTP/2. */
  private record NettyTls(SSLContext tls) {
    JdkSslContext context() {
      return new JdkSslContext(
          tls,
          true,
          null,
          IdentityCipherSuiteFilter.INSTANCE,
          new ApplicationProtocolConfig(
              Protocol.ALPN,
              SelectorFailureBehavior.NO_ADVERTISE,
              SelectedListenerFailureBehavior.ACCEPT,
              "h2"),
          ClientAuth.NONE,
          null,
          false);
    }
  }

  /** Returns the thread that reads and writes all connections; it rejects tasks after close. */
  Executor networkThread() {
    return eventLoop;
  }

  /** Adds a listener for failover from an endpoint. Any thread calls it; it must not block. */
  void whenLeft(Consumer<Endpoint> listener) {
    hearers.add(listener);
  }

  /** Sets a listener for the first request. Any thread calls it; it must not block. */
  void whenFirstUsed(Runnable listener) {
    firstUse = listener;
  }

  /** Returns the configured endpoints in their order. */
  List<Endpoint> all() {
    return selector.configured();
  }

  /** Returns the number of configured and discovered endpoints. */
  int size() {
    return selector.size();
  }

  /** Returns the member to talk to. */
  Endpoint current() {
    if (!isUsed.get() && isUsed.compareAndSet(false, true)) {
      firstUse.run();
    }
    Endpoint endpoint = selector.current();
    // Skips gRPC's reconnect backoff, because the caller waits between attempts.
    endpoint.channel().resetConnectBackoff();
    return endpoint;
  }

  /**
   * Switches away from a failed member, unless another caller already did. A single endpoint may
   * front several members, so the next connection may reach a different one.
   */
  void leave(Endpoint endpoint) {
    boolean isLone = selector.configured().size() == 1 && selector.configured().contains(endpoint);
    boolean isToReconnect = isLone && selector.current().equals(endpoint) && mayReconnect();
    if (isToReconnect) {
      // Calls in flight stay on the old connection until they end.
      endpoint.channel().enterIdle();
    }
    if (isToReconnect || selector.leave(endpoint)) {
      hearers.forEach(hearer -> hearer.accept(endpoint));
    }
  }

  private boolean mayReconnect() {
    long now = clock.nanoTime();
    long before = reconnectedNanos.get();
    return now - before >= RECONNECT_PAUSE_NANOS && reconnectedNanos.compareAndSet(before, now);
  }

  @Override
  public void close() {
    List<Endpoint> all = new ArrayList<>();
    synchronized (this) {
      isClosed = true;
      all.addAll(candidates);
    }
    all.addAll(known());
    all.forEach(endpoint -> endpoint.channel().shutdownNow());
    try {
      for (Endpoint endpoint : all) {
        // What ends later would find its thread gone.
        boolean unused =
            endpoint.channel().awaitTermination(SHUT_DOWN_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    var unused = eventLoop.shutdownGracefully(0, SHUT_DOWN_MILLIS, TimeUnit.MILLISECONDS);
  }
}
