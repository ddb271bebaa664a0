package io.leasehold.testkit;

import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Environment;
import io.leasehold.raft.net.PeerRoutes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the members, network relays and data of an open test cluster. One thread at a time may
 * control it; any thread may query it.
 */
final class RunningCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  /** Half of the production default, so that tests need not wait long for another leader. */
  private static final int ELECTION_TIMEOUT_MILLIS = 500;

  private static final int HEARTBEAT_MILLIS = 50;

  /**
   * The largest step of lease time. A lessor sleeps for a tenth of the election timeout, and treats
   * a further quarter as a process pause.
   */
  private static final long STEP_NANOS = ELECTION_TIMEOUT_MILLIS * 1_000_000L / 8;

  private final ConditionWaiter changes;
  private final LeaseTime leaseTime;
  private final PortAllocator ports;
  private final TemporaryDirectory directory;
  private final PortRelays wires = new PortRelays();
  private final List<LocalMember> members = new ArrayList<>();
  private final List<PeerWire> peerWires = new ArrayList<>();

  /** Null where members and clients speak plain text. */
  private final @Nullable ClusterCertificates certificates;

  /** Describes the link from one member to another, by their names. */
  private record PeerWire(String from, String to, PortRelay wire) {
    boolean touches(LocalMember member) {
      return from.equals(member.name().name()) || to.equals(member.name().name());
    }
  }

  private RunningCluster(
      NanoClock clock, RandomSource random, ConditionWaiter changes, boolean isSecured) {
    this.changes = changes;
    this.leaseTime = new LeaseTime(clock, STEP_NANOS);
    this.ports = new PortAllocator(random);
    this.directory = TemporaryDirectory.create();
    this.certificates = isSecured ? ClusterCertificates.in(directory.path().resolve("tls")) : null;
  }

  /**
   * Creates a cluster whose members are not started yet.
   *
   * @param isSecured whether they use mutual TLS
   */
  static RunningCluster lay(
      int size, NanoClock clock, RandomSource random, ConditionWaiter changes, boolean isSecured) {
    RunningCluster assembly = new RunningCluster(clock, random, changes, isSecured);
    try {
      assembly.lay(size, clock, random);
      return assembly;
    } catch (RuntimeException e) {
      assembly.close();
      throw e;
    }
  }

  private void lay(int size, NanoClock clock, RandomSource random) {
    Map<String, PeerAddress> peers = new TreeMap<>();
    for (int number = 1; number <= size; number++) {
      peers.put("n" + number, new PeerAddress(HOST, ports.next()));
    }
    String scheme = certificates == null ? "http://" : "https://";
    List<String> settings =
        new ArrayList<>(
            List.of(
                "--initial-cluster",
                peers.entrySet().stream()
                    .map(peer -> peer.getKey() + "=" + scheme + peer.getValue())
                    .collect(Collectors.joining(",")),
                "--heartbeat-interval",
                String.valueOf(HEARTBEAT_MILLIS),
                "--election-timeout",
                String.valueOf(ELECTION_TIMEOUT_MILLIS)));
    if (certificates != null) {
      settings.addAll(certificates.memberSettings());
    }
    peers.forEach(
        (name, address) -> {
          int clientPort = ports.next();
          Member member = new Member(members.size() + 1, name, HOST + ":" + clientPort);
          Path data = directory.path().resolve(name);
          PortRelay clientWire = wires.lay(clientPort, 0);
          LeaseTime.MemberClock leaseClock = leaseTime.forMember();
          members.add(
              new LocalMember(
                  member,
                  LocalMember.arguments(member, data, address, scheme, settings),
                  clientWire,
                  leaseClock,
                  new Environment(clock, leaseClock, random, routesFrom(name, peers)),
                  changes));
        });
  }

  /** Creates relays from a member to all its peers, and returns the routes through them. */
  private PeerRoutes routesFrom(String name, Map<String, PeerAddress> peers) {
    Map<PeerAddress, PeerAddress> ways = new HashMap<>();
    peers.forEach(
        (other, address) -> {
          if (!other.equals(name)) {
            PortRelay wire = wires.lay(ports.next(), address.port());
            // From the start: members of a new cluster wait for one another.
            wire.become(PortRelay.State.CARRIES);
            peerWires.add(new PeerWire(name, other, wire));
            ways.put(address, new PeerAddress(HOST, wire.fromPort()));
          }
        });
    return peer -> ways.getOrDefault(peer, peer);
  }

  List<LocalMember> members() {
    return members;
  }

  /** Returns the certificates for clients; null for a plaintext cluster. */
  @Nullable ClusterCertificates certificates() {
    return certificates;
  }

  LeaseTime leaseTime() {
    return leaseTime;
  }

  /** Says of each member how it is. */
  String conditions() {
    return members.stream().map(LocalMember::condition).collect(Collectors.joining("; "));
  }

  /** Starts stopped members concurrently, because members of a new cluster wait for each other. */
  void start(List<LocalMember> dead) {
    Map<Thread, CompletableFuture<Boolean>> starts = new HashMap<>();
    for (LocalMember member : dead) {
      member.halt();
      CompletableFuture<Boolean> started = new CompletableFuture<>();
      Thread thread = new Thread(() -> start(member, started), "leasehold-start-" + member.name());
      thread.setDaemon(true);
      starts.put(thread, started);
    }
    starts.keySet().forEach(Thread::start);
    try {
      for (CompletableFuture<Boolean> started : starts.values()) {
        changes.await(started, () -> "the start of " + dead);
      }
    } catch (ClusterException e) {
      starts.keySet().forEach(this::giveUp);
      throw e;
    }
    wire();
  }

  private static void start(LocalMember member, CompletableFuture<Boolean> started) {
    try {
      member.start();
      started.complete(true);
    } catch (RuntimeException | Error e) {
      started.completeExceptionally(e);
    }
  }

  /** Aborts a start, which may be waiting for a member that failed to start. */
  private void giveUp(Thread start) {
    start.interrupt();
    try {
      start.join(changes.patience().toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Cuts all relays of a member that is about to be killed. */
  void unplug(LocalMember member) {
    peerWires.stream()
        .filter(way -> way.touches(member))
        .forEach(way -> way.wire.become(PortRelay.State.CUT));
    member.cutClients();
  }

  /** Sets each relay's state to match the members at its ends. */
  void wire() {
    for (PeerWire way : peerWires) {
      List<LocalMember> ends = members.stream().filter(way::touches).toList();
      boolean isCut = ends.stream().anyMatch(end -> !end.isRunning());
      boolean isHeld = ends.stream().anyMatch(end -> end.isPaused() || end.isIsolated());
      way.wire.become(
          isCut ? PortRelay.State.CUT : isHeld ? PortRelay.State.HOLDS : PortRelay.State.CARRIES);
    }
    members.forEach(LocalMember::wireClients);
  }

  /** Ends all members and deletes their data. */
  @Override
  public void close() {
    try {
      // Done first, so that no member starts an election during shutdown.
      wires.close();
      members.forEach(LocalMember::halt);
    } finally {
      ports.close();
      directory.close();
    }
  }
}
