package io.leasehold.testkit;

import io.leasehold.net.PeerAddress;
import io.leasehold.raft.Environment;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.server.LeaseholdServer;
import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.wiring.StartException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one in-process member with its client port, clock and data. One thread at a time may control
 * it; any thread may query it.
 */
final class LocalMember {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMember.class);

  private final Member name;
  private final List<String> arguments;
  private final PortRelay clientWire;
  private final LeaseTime.MemberClock leaseClock;
  private final Environment environment;
  private final ConditionWaiter changes;
  private volatile @Nullable LeaseholdServer server;
  private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
  private volatile boolean isPaused;
  private volatile boolean isIsolated;

  LocalMember(
      Member name,
      List<String> arguments,
      PortRelay clientWire,
      LeaseTime.MemberClock leaseClock,
      Environment environment,
      ConditionWaiter changes) {
    this.name = name;
    this.arguments = arguments;
    this.clientWire = clientWire;
    this.leaseClock = leaseClock;
    this.environment = environment;
    this.changes = changes;
  }

  /** Returns a member's command line: the cluster's settings, then its own name and addresses. */
  static List<String> arguments(
      Member name, Path data, PeerAddress peerAddress, String scheme, List<String> settings) {
    List<String> all = new ArrayList<>(settings);
    all.addAll(List.of("--name", name.name(), "--data-dir", data.toString()));
    all.addAll(List.of("--listen-client-urls", scheme + "127.0.0.1:0"));
    all.addAll(List.of("--advertise-client-urls", scheme + name.endpoint()));
    all.addAll(List.of("--listen-peer-urls", scheme + peerAddress));
    all.addAll(List.of("--listen-metrics-urls", ""));
    return List.copyOf(all);
  }

  Member name() {
    return name;
  }

  boolean isRunning() {
    return server != null && failure.get() == null;
  }

  boolean isPaused() {
    return isPaused;
  }

  boolean isIsolated() {
    return isIsolated;
  }

  /** Returns whether clients and other members can expect responses. */
  boolean isReachable() {
    return isRunning() && !isPaused && !isIsolated;
  }

  /** Returns the replica, or null while the member is dead. */
  @Nullable Replica replica() {
    LeaseholdServer running = server;
    return running == null || failure.get() != null ? null : running.engine().replica();
  }

  /** Describes the member's state and its leader, for messages. */
  String condition() {
    Replica replica = replica();
    if (replica == null) {
      return name + " is dead" + (failure.get() == null ? "" : ": " + failure.get());
    }
    Leadership leadership = replica.log().leadership();
    String role =
        leadership.isLeader()
            ? "leads"
            : leadership.leader() == null ? "knows no leader" : "follows " + leadership.leader();
    return name
        + (isPaused ? " is paused," : "")
        + (isIsolated ? " is isolated," : "")
        + " "
        + role
        + " in term "
        + leadership.term();
  }

  @Override
  public String toString() {
    return name.name();
  }

  /** Starts the member. Blocks until its port is open. */
  void start() {
    failure.set(null);
    try {
      LeaseholdServer started =
          LeaseholdServer.start(ServerConfig.of(arguments, Map.of()), environment, this::failed);
      started.engine().replica().log().onLeadershipChange(leadership -> changes.changed());
      clientWire.leadTo(started.clientPort());
      server = started;
    } catch (ConfigurationException | StartException e) {
      throw new ClusterException(name + " does not start: " + e.getMessage(), e);
    }
    changes.changed();
  }

  /** Handles a fatal error of the member, on which a real process would exit. */
  void failed(FatalError error) {
    LOG.error("{} fails: {}", name, error.line(), error.unexpectedCause());
    // Later errors are effects of the first.
    failure.compareAndSet(null, error.line());
    changes.changed();
  }

  /** Stops the member at once, even if it is paused. Blocks until it has stopped completely. */
  void halt() {
    LeaseholdServer running = server;
    server = null;
    isPaused = false;
    isIsolated = false;
    if (running != null) {
      running.halt();
    }
    leaseClock.go();
  }

  void pause() {
    isPaused = true;
    leaseClock.stop();
  }

  void resume() {
    leaseClock.go();
    isPaused = false;
  }

  void isolate(boolean isolated) {
    isIsolated = isolated;
  }

  /** Closes the port for clients, and all connections to it. */
  void cutClients() {
    clientWire.become(PortRelay.State.CUT);
  }

  /** Sets the client port's state to match this member's. */
  void wireClients() {
    clientWire.become(
        !isRunning()
            ? PortRelay.State.CUT
            : isPaused ? PortRelay.State.HOLDS : PortRelay.State.CARRIES);
  }
}
