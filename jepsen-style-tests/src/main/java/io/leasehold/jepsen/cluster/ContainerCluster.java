package io.leasehold.jepsen.cluster;

import io.leasehold.jepsen.cluster.FaultCluster.Disk;
import io.leasehold.jepsen.cluster.FaultCluster.MemberClocks;
import io.leasehold.jepsen.cluster.FaultCluster.Syncs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs members in containers. A partitioned member is disconnected from the network entirely:
 * clients cannot reach it either, and it returns with a new address.
 */
final class ContainerCluster extends ManagedCluster<ContainerMember> {
  private static final Duration READY_MAX = Duration.ofMinutes(2);

  /** The only flag that can be set for a single start. */
  private static final String REPLACE = "--replace-member=true";

  private final ContainerEngine engine;
  private final Map<String, Places> places;
  private final AtomicBoolean isUp = new AtomicBoolean();

  /** Disconnected members, with their earlier counts of unsent packets. Guarded by itself. */
  private final Map<String, Long> cutOff = new HashMap<>();

  /** Packets blocked by partitions that are healed. Guarded by {@link #cutOff}. */
  private long packetsCutBefore;

  /** Where one member is reached from outside. */
  record Places(HostPort client, HostPort metrics) {}

  private ContainerCluster(ClusterPlan plan, Map<String, Places> places, ContainerEngine engine) {
    super(plan, READY_MAX);
    this.places = Map.copyOf(places);
    this.engine = engine;
  }

  /** Creates a cluster without starting it. Closing the cluster closes the engine. */
  static FaultCluster open(ClusterPlan plan, Map<String, Places> places, ContainerEngine engine) {
    return new ContainerCluster(plan, places, engine).open();
  }

  @Override
  void layOut() {
    for (String name : new TreeSet<>(places.keySet())) {
      members.put(name, new ContainerMember(name, engine, logFile(name)));
      channels.put(name, new ControlChannel(of(places, name).client(), null));
    }
  }

  @Override
  public Set<Capability> capabilities() {
    return EnumSet.of(Capability.PROCESSES, Capability.ISOLATION, Capability.REPLACEMENT);
  }

  @Override
  public HostPort clientEndpoint(String member) {
    return of(places, member).client();
  }

  @Override
  void startAll() {
    if (isUp.getAndSet(true)) {
      super.startAll();
    } else {
      engine.up();
      members.values().forEach(ContainerMember::wasMade);
    }
  }

  @Override
  void launch(ContainerMember member, List<String> furtherFlags) {
    if (!furtherFlags.isEmpty() && !furtherFlags.equals(List.of(REPLACE))) {
      throw new UnsupportedOperationException("containers are not started with " + furtherFlags);
    }
    member.start(!furtherFlags.isEmpty());
  }

  @Override
  void abandon(String member) {
    engine.close();
  }

  @Override
  HostPort metricsEndpoint(String member) {
    return of(places, member).metrics();
  }

  @Override
  public Path dataDirectory(String member) {
    throw new UnsupportedOperationException("what a container has on disk is its own");
  }

  @Override
  public void wipe(String member) {
    of(members, member).wipe();
  }

  @Override
  public Path setAside(String member) {
    throw new UnsupportedOperationException("what a container has on disk cannot be moved");
  }

  @Override
  public Path log(String member) {
    of(members, member).keepLog();
    return logFile(member);
  }

  private Path logFile(String member) {
    return plan.home().resolve(member + ".log");
  }

  /** One member after the other, which takes some tenths of a second each. */
  @Override
  public void cut(Set<DirectedPair> pairs) {
    Set<String> alone = alone(pairs);
    Cleanup cleanup = new Cleanup();
    synchronized (cutOff) {
      for (String member : new TreeSet<>(cutOff.keySet())) {
        if (!alone.contains(member)) {
          cleanup.attempt(() -> attach(member));
        }
      }
      for (String member : alone) {
        if (!cutOff.containsKey(member)) {
          cleanup.attempt(() -> detach(member));
        }
      }
    }
    cleanup.finish("not cut as asked for");
  }

  /** Returns the members that these cuts isolate completely. */
  private Set<String> alone(Set<DirectedPair> pairs) {
    Set<String> alone = new TreeSet<>();
    Set<DirectedPair> cut = new HashSet<>();
    for (String member : members.keySet()) {
      Set<DirectedPair> own = DirectedPair.around(member, members());
      if (pairs.containsAll(own)) {
        alone.add(member);
        cut.addAll(own);
      }
    }
    if (!cut.equals(pairs)) {
      throw new UnsupportedOperationException(
          "a container can only be taken off the network as a whole, which cuts other directions: "
              + pairs);
    }
    return alone;
  }

  private void detach(String member) {
    // Recorded first, so that a partial change is undone too.
    cutOff.put(member, unroutablePackets(member));
    engine.detach(member);
  }

  private void attach(String member) {
    Cleanup cleanup = new Cleanup();
    cleanup.attempt(
        () -> packetsCutBefore += unroutablePackets(member) - cutOff.getOrDefault(member, 0L));
    cleanup.attempt(
        () -> {
          engine.attach(member);
          cutOff.remove(member);
        });
    cleanup.finish(member + " is still cut off");
  }

  private long unroutablePackets(String member) {
    return isRunning(member) ? engine.unroutablePackets(member) : 0;
  }

  @Override
  public void heal() {
    cut(Set.of());
  }

  @Override
  public long packetsCut() {
    synchronized (cutOff) {
      long now = packetsCutBefore;
      for (Map.Entry<String, Long> each : cutOff.entrySet()) {
        now += unroutablePackets(each.getKey()) - each.getValue();
      }
      return now;
    }
  }

  @Override
  public void degrade(Set<String> members, LinkQuality link) {
    throw new UnsupportedOperationException("packets between containers cannot be hindered");
  }

  @Override
  public long packetsDegraded() {
    return 0;
  }

  @Override
  public MemberClocks wallClock(String member) {
    throw new UnsupportedOperationException("containers have the engine's clock");
  }

  @Override
  public Syncs syncs(String member) {
    throw new UnsupportedOperationException("what containers sync cannot be hindered");
  }

  @Override
  public Disk disk(String member) {
    throw new UnsupportedOperationException(member + " has no disk of its own");
  }

  @Override
  void release(Cleanup cleanup) {
    for (ContainerMember member : members.values()) {
      cleanup.attempt(member::kill);
      cleanup.attempt(member::keepLog);
    }
    cleanup.attempt(engine::close);
  }
}
