package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ClientInterceptor;
import io.grpc.Status;
import io.leasehold.api.incarnation.IncarnationPin;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.net.HostResolver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the members that a client knows, and which one is in use. All requests go to one member
 * until it fails, then to the next. Once resolved, a host name counts as one endpoint per member.
 * Any thread.
 */
public final class Endpoints implements AutoCloseable {
  private static final long SHUT_DOWN_MILLIS = 500;

  /**
   * Minimum interval between reconnects to a single address, so that failed requests cannot cause a
   * flood of connections.
   */
  private static final long RECONNECT_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Bound on the random index at which a client starts among a host name's members. */
  private static final int FIRST_MEMBER_MAX = 1 << 16;

  /** How long after a late response a silent member is taken for slow, and keeps its streams. */
  private static final long SLOW_NANOS = Duration.ofSeconds(30).toNanos();

  private final Network network;
  private final @Nullable Login login;
  private final IncarnationTracker incarnation;

  private final MonotonicClock clock;
  private final Owner owner;
  private final int firstMember;
  private final EndpointSelector selector;
  private final AtomicLong reconnectedNanos;
  private final List<Consumer<Endpoint>> hearers = new CopyOnWriteArrayList<>();
  private final List<Consumer<Endpoint>> streams = new CopyOnWriteArrayList<>();
  private volatile long slowUntilNanos;
  private final AtomicBoolean isUsed = new AtomicBoolean();
  private volatile Runnable firstUse = () -> {};

  /** The lookups of the configured and discovered names, by the first endpoint of each. */
  private final Map<Endpoint, NameLookup> lookups = new ConcurrentHashMap<>();

  /** Endpoints that are being tested. */
  @GuardedBy("this")
  private final Set<Endpoint> candidates = new HashSet<>();

  @GuardedBy("this")
  private final Map<String, Endpoint> direct = new HashMap<>();

  private boolean isClosed;

  Endpoints(Platform platform, Transport.Settings settings, IncarnationTracker incarnation) {
    this.network = platform.network();
    this.incarnation = incarnation;
    this.clock = platform.clock();
    this.owner = platform.owner();
    this.slowUntilNanos = clock.nanoTime();
    Transport.User user = settings.user();
    this.login = user == null ? null : new Login(user, clock);
    this.reconnectedNanos = new AtomicLong(clock.nanoTime() - RECONNECT_PAUSE_NANOS);
    // Clients that are given the same list spread over it.
    double share = settings.isCommand() ? 0 : platform.jitter().nextShare();
    this.firstMember = (int) (share * FIRST_MEMBER_MAX);
    List<Endpoint> named = new ArrayList<>();
    for (String address : new LinkedHashSet<>(settings.addresses())) {
      named.add(connectFirst(address, members -> resolved(address, members)));
    }
    selector = new EndpointSelector(named, (int) (share * named.size()), clock);
    incarnation.track(this);
  }

  private Endpoint connectFirst(String address, IntConsumer counted) {
    NameLookup lookup = new NameLookup(clock, owner, firstMember, counted);
    Endpoint first = connect(address, 0, lookup);
    lookups.put(first, lookup);
    return first;
  }

  /** Makes the endpoint for one of the members behind an address. It connects when it is used. */
  private Endpoint connect(String address, int member, NameLookup lookup) {
    String name = member == 0 ? address : address + Endpoint.NUMBER + (member + 1);
    List<ClientInterceptor> interceptors = new ArrayList<>(loginFor(incarnation.pin()));
    // It runs first: a known stranger gets no login either.
    interceptors.add(new IncarnationGuard(incarnation, name));
    return new Endpoint(
        name, network.connect(address, new MemberResolver(lookup, member), interceptors));
  }

  private List<ClientInterceptor> loginFor(IncarnationPin pin) {
    return login == null ? List.of() : List.of(login.atMember(pin));
  }

  /** Returns the endpoint of an address, whatever its incarnation. It takes no part in failover. */
  public synchronized Endpoint at(String address) {
    return direct.computeIfAbsent(
        address,
        first ->
            new Endpoint(
                address,
                network.connect(address, new HostResolver(), loginFor(new IncarnationPin()))));
  }

  /**
   * Appends the members that a name resolved to, so that existing positions do not change. They
   * stay if the name later resolves to fewer; several then lead to the same member.
   */
  private synchronized void resolved(String address, int members) {
    List<Endpoint> known = all().stream().filter(endpoint -> endpoint.isBehind(address)).toList();
    if (isClosed || members <= known.size()) {
      return;
    }
    NameLookup lookup = Objects.requireNonNull(lookups.get(known.get(0)));
    List<Endpoint> more = new ArrayList<>();
    for (int member = known.size(); member < members; member++) {
      more.add(connect(address, member, lookup));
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
    known().forEach(this::disconnectIfUnused);
  }

  void disconnectIfUnused(Endpoint endpoint) {
    if (!endpoint.equals(selector.current())) {
      endpoint.channel().enterIdle();
    }
  }

  /** Returns an endpoint to test; {@link #judge} must follow. */
  synchronized Endpoint candidate(String address) {
    Endpoint candidate = connectFirst(address, members -> {});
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
      lookups.remove(candidate);
      candidate.channel().shutdownNow();
    }
  }

  /** Removes all discovered endpoints except those with the given addresses. */
  synchronized void retainDiscovered(Set<String> addresses) {
    for (Endpoint endpoint : selector.discovered()) {
      if (!addresses.contains(endpoint.address())) {
        selector.removeDiscovered(endpoint);
        lookups.remove(endpoint);
        // Calls under way may end.
        endpoint.channel().shutdown();
      }
    }
  }

  /** Adds a listener for failover from an endpoint. Any thread calls it; it must not block. */
  void whenLeft(Consumer<Endpoint> listener) {
    hearers.add(listener);
  }

  /** Adds a listener that moves streams away from a failed member, under the same rules. */
  void whenFailed(Consumer<Endpoint> listener) {
    streams.add(listener);
  }

  /** Notes a response to a request that was already repeated elsewhere. */
  void respondedLate() {
    slowUntilNanos = clock.nanoTime() + SLOW_NANOS;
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
  public int size() {
    return selector.size();
  }

  /** Returns the member to talk to. */
  public Endpoint current() {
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
   * front several members, so the next connection may reach a different one, and each stream finds
   * out for itself whether its member has failed.
   */
  public void leave(Endpoint endpoint) {
    if (switchFrom(endpoint) && !isLone(endpoint) && clock.nanoTime() - slowUntilNanos >= 0) {
      streams.forEach(listener -> listener.accept(endpoint));
    }
  }

  /** Notes why a request has failed, before its endpoint is left. */
  void note(Endpoint endpoint, Status failure) {
    selector.note(endpoint, failure);
  }

  /**
   * As {@link #leave}, but open streams stay. Behind a proxy each has a member of its own, and
   * streams that moved each other would never all find a healthy one.
   */
  void avoid(Endpoint endpoint) {
    switchFrom(endpoint);
  }

  @CanIgnoreReturnValue
  private boolean switchFrom(Endpoint endpoint) {
    // In a rollout, the members that come next have new addresses too.
    lookups.values().forEach(NameLookup::refresh);
    boolean isToReconnect =
        isLone(endpoint) && selector.current().equals(endpoint) && mayReconnect();
    if (isToReconnect) {
      // Calls in flight stay on the old connection until they end.
      endpoint.channel().enterIdle();
    }
    boolean hasSwitched = isToReconnect || selector.leave(endpoint);
    if (hasSwitched) {
      hearers.forEach(hearer -> hearer.accept(endpoint));
    }
    return hasSwitched;
  }

  private boolean isLone(Endpoint endpoint) {
    return selector.configured().equals(List.of(endpoint));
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
      all.addAll(direct.values());
    }
    all.addAll(known());
    all.forEach(endpoint -> endpoint.channel().shutdownNow());
    try {
      for (Endpoint endpoint : all) {
        // What ends later would find its thread gone.
        endpoint.channel().awaitTermination(SHUT_DOWN_MILLIS, TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
