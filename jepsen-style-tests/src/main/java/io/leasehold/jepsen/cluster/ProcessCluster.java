package io.leasehold.jepsen.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.ServerProcess;
import io.leasehold.harness.TlsFixtures;
import io.leasehold.jepsen.cluster.FaultCluster.Disk;
import io.leasehold.jepsen.cluster.FaultCluster.MemberClocks;
import io.leasehold.jepsen.cluster.FaultCluster.Syncs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Runs members as local processes on a given network. */
final class ProcessCluster extends ManagedCluster<ServerProcess> {
  private static final Duration READY_MAX = Duration.ofSeconds(60);

  private final Network network;
  private final Map<String, Network.Places> places = new HashMap<>();
  private final Map<String, LoopDisk> disks = new HashMap<>();
  private final Map<String, Shim> shims = new HashMap<>();

  private ProcessCluster(ClusterPlan plan, Network network) {
    super(plan, READY_MAX);
    this.network = network;
  }

  /**
   * Creates a cluster without starting it.
   *
   * @param network creates the network, after leftovers of earlier runs are removed
   */
  static FaultCluster open(ClusterPlan plan, Supplier<Network> network) {
    RunTag.killLeftovers();
    LoopDisk.removeLeftovers();
    if (!plan.hooks().clockRates().isEmpty()) {
      FaultHooks.removeLeftovers();
    }
    return new ProcessCluster(plan, network.get()).open();
  }

  @Override
  void layOut() {
    List<String> peers = new ArrayList<>();
    Set<String> hosts = new TreeSet<>();
    for (int i = 0; i < plan.size() + plan.spares(); i++) {
      places.put(name(i), network.places(i));
      if (i < plan.size()) {
        peers.add(name(i) + "=" + network.places(i).peer().url(plan.hasTls()));
      }
      hosts.add(network.places(i).client().host());
      hosts.add(network.places(i).peer().host());
    }
    TlsFixtures closed =
        plan.hasTls() ? new TlsFixtures(plan.home().resolve("tls"), List.copyOf(hosts)) : null;
    access = closed;
    SslContext tls = closed == null ? null : closed.clientOf(FirstUsers.ROOT);
    // Another cluster that once had these addresses must not be mistaken for this one.
    String token = RunTag.current() + "-" + plan.home();
    List<String> program = plan.target().command(plan.classesFirst());
    Path shim = plan.hooks().shim() ? NativeHelpers.shim(plan.home()) : null;
    for (int i = 0; i < plan.size() + plan.spares(); i++) {
      String name = name(i);
      boolean isSpare = i >= plan.size();
      if (plan.diskMebibytes() > 0) {
        disks.put(name, LoopDisk.make(plan.home(), name, plan.diskMebibytes()));
      }
      if (shim != null) {
        shims.put(
            name, new Shim(shim, realDataDirectory(name), plan.home().resolve(name + ".page")));
      }
      Network.Places at = network.places(i);
      List<String> command = new ArrayList<>(network.commandPrefix(i));
      command.addAll(plan.hooks().commandPrefix(i, shims.get(name)));
      command.addAll(program);
      command.addAll(List.of("--name", name, "--data-dir", dataDirectory(name).toString()));
      command.addAll(List.of("--listen-client-urls", at.client().url(plan.hasTls())));
      command.addAll(List.of("--advertise-client-urls", at.client().url(plan.hasTls())));
      command.addAll(List.of("--listen-peer-urls", at.peer().url(plan.hasTls())));
      command.addAll(List.of("--initial-advertise-peer-urls", at.peer().url(plan.hasTls())));
      command.addAll(List.of("--listen-metrics-urls", at.metrics().url()));
      String own = isSpare ? "," + name + "=" + at.peer().url() : "";
      command.addAll(List.of("--initial-cluster", String.join(",", peers) + own));
      command.addAll(List.of("--initial-cluster-token", token));
      if (closed != null) {
        command.addAll(List.of(closed.flags()));
        command.addAll(List.of("--peer-cert-allowed-cn", "member"));
      }
      command.addAll(plan.flags());
      Map<String, ServerProcess> all = isSpare ? spares : members;
      Map<String, String> environment = Map.of(RunTag.VARIABLE, RunTag.current());
      all.put(name, new ServerProcess(name, command, environment, log(name)));
      channels.put(name, new ControlChannel(at.client(), tls));
      peerUrls.put(name, at.peer().url(plan.hasTls()));
    }
  }

  /** The path as the kernel resolves it, whether or not it exists yet. */
  private Path realDataDirectory(String member) {
    Path home = plan.home();
    try {
      return home.toRealPath().resolve(home.relativize(dataDirectory(member)));
    } catch (IOException e) {
      throw new HarnessException(home + ": " + e.getMessage(), e);
    }
  }

  private static String name(int index) {
    return "n" + (index + 1);
  }

  @Override
  public Set<Capability> capabilities() {
    Set<Capability> capabilities = EnumSet.of(Capability.PROCESSES);
    capabilities.addAll(network.capabilities());
    if (plan.target() == ServerProgram.LEASEHOLD) {
      capabilities.add(Capability.REPLACEMENT);
      capabilities.add(Capability.LEASEHOLD_FILES);
      if (plan.spares() > 0) {
        capabilities.add(Capability.SPARES);
      }
    }
    if (plan.diskMebibytes() > 0) {
      capabilities.add(Capability.DISKS);
    }
    if (plan.hooks().shim()) {
      capabilities.add(Capability.WALL_CLOCKS);
      capabilities.add(Capability.SYNCS);
    }

    return Collections.unmodifiableSet(capabilities);
  }

  @Override
  public HostPort clientEndpoint(String member) {
    return of(places, member).client();
  }

  @Override
  void launch(ServerProcess member, List<String> furtherFlags) {
    member.start(furtherFlags);
  }

  @Override
  HostPort metricsEndpoint(String member) {
    return of(places, member).metrics();
  }

  @Override
  public Path dataDirectory(String member) {
    LoopDisk disk = disks.get(member);
    return disk == null ? plan.home().resolve(member) : disk.directory().resolve("data");
  }

  @Override
  public void wipe(String member) {
    if (isRunning(member)) {
      throw new HarnessException(member + " runs: stop it before its data is deleted");
    }
    Path directory = dataDirectory(member);
    if (!Files.exists(directory)) {
      return;
    }
    try {
      MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
    } catch (IOException e) {
      throw new HarnessException("cannot delete " + directory + ": " + e.getMessage(), e);
    }
  }

  @Override
  public Path setAside(String member) {
    if (isRunning(member)) {
      throw new HarnessException(member + " runs: stop it before its data is moved");
    }
    Path directory = dataDirectory(member);
    Path aside = directory;
    for (int i = 1; Files.exists(aside); i++) {
      aside = directory.resolveSibling(directory.getFileName() + ".aside-" + i);
    }
    try {
      return Files.move(directory, aside);
    } catch (IOException e) {
      throw new HarnessException("cannot move " + directory + ": " + e.getMessage(), e);
    }
  }

  @Override
  public Path log(String member) {
    return plan.home().resolve(member + ".log");
  }

  @Override
  public void cut(Set<DirectedPair> pairs) {
    network.cut(pairs);
  }

  @Override
  public void heal() {
    if (network.capabilities().contains(Capability.CUTS)) {
      network.cut(Set.of());
      network.degrade(Set.of(), LinkQuality.WHOLE);
    }
  }

  @Override
  public void degrade(Set<String> members, LinkQuality link) {
    network.degrade(members, link);
  }

  @Override
  public long packetsDegraded() {
    return network.packetsDegraded();
  }

  @Override
  public MemberClocks wallClock(String member) {
    return shim(member);
  }

  @Override
  public Syncs syncs(String member) {
    return shim(member);
  }

  private Shim shim(String member) {
    Shim shim = shims.get(member);
    if (shim == null) {
      throw new UnsupportedOperationException(member + " runs by itself, with nothing preloaded");
    }
    return shim;
  }

  @Override
  public long packetsCut() {
    return network.packetsCut();
  }

  @Override
  public Disk disk(String member) {
    LoopDisk disk = disks.get(member);
    if (disk == null) {
      throw new UnsupportedOperationException(member + " has no disk of its own");
    }
    return disk;
  }

  @Override
  void mend(String member, Cleanup cleanup) {
    Shim shim = shims.get(member);
    if (shim != null) {
      cleanup.attempt(() -> shim.move(0));
      cleanup.attempt(shim::heal);
    }
    LoopDisk disk = disks.get(member);
    if (disk != null) {
      cleanup.attempt(
          () -> {
            if (disk.isOff()) {
              kill(member);
              disk.powerOn();
            }
            disk.release();
          });
    }
  }

  @Override
  void release(Cleanup cleanup) {
    members.values().forEach(member -> cleanup.attempt(member::kill));
    spares.values().forEach(spare -> cleanup.attempt(spare::kill));
    disks.values().forEach(disk -> cleanup.attempt(disk::close));
    shims.values().forEach(shim -> cleanup.attempt(shim::close));
    cleanup.attempt(network::close);
    if (!plan.hooks().clockRates().isEmpty()) {
      cleanup.attempt(FaultHooks::removeLeftovers);
    }
  }
}
