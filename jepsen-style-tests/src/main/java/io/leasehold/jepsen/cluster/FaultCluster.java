package io.leasehold.jepsen.cluster;

import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.client.LeaseClient;
import io.leasehold.harness.Backend;
import io.leasehold.harness.Compose;
import io.leasehold.harness.FirstUsers;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.LoopDisk;
import io.leasehold.harness.Machine;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.RunTag;
import io.leasehold.harness.Server;
import io.leasehold.harness.TlsFixtures;
import io.leasehold.jepsen.trace.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sets up the members and equipment of a fault run as its plan says. */
public final class FaultCluster extends Testbed<MemberProcess> {
  /** The user of all clients, who may read and write all keys. */
  private static final String CLIENT_USER = "clients";

  private final ClusterPlan plan;

  private final Network network;
  private final Map<MemberProcess, LoopDisk> disks = new HashMap<>();
  private final Map<MemberProcess, Shim> shims = new HashMap<>();
  private final @Nullable TlsFixtures tls;
  private boolean hasUsers;

  FaultCluster(FaultBackend backend, ClusterPlan plan) throws IOException {
    this.plan = plan;
    try {
      Files.createDirectories(plan.home());
      RunTag.killLeftovers();
      LoopDisk.removeLeftovers();
      Compose compose =
          backend == FaultBackend.CONTAINERS
              ? own(new Compose(plan.home(), plan.size(), plan.flags()))
              : null;
      network = own(compose == null ? backend.network(plan) : new ContainerNetwork(compose));
      List<String> hosts =
          network.machines().stream().map(machine -> machine.peer().host()).distinct().toList();
      tls = plan.hasTls() ? new TlsFixtures(plan.home().resolve("tls"), hosts) : null;
      addMembers(compose == null ? Server.LEASEHOLD : compose);
      if (compose == null) {
        equipProcesses();
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void addMembers(Backend backend) {
    List<String> flags = new ArrayList<>(plan.flags());
    if (tls != null) {
      flags.addAll(List.of(tls.flags()));
      flags.addAll(List.of("--peer-cert-allowed-cn", "member"));
    }
    SslContext root = tls == null ? null : tls.clientOf(FirstUsers.ROOT);
    for (Machine machine : network.machines()) {
      include(new MemberProcess(backend, machine, plan.home()), root, flags);
    }
    // Another cluster that once had these addresses must not be mistaken for this one.
    nameInitialMembers(RunTag.current() + "-" + plan.home());
    for (MemberProcess member : members()) {
      member.set(
          "--initial-cluster",
          list(those(other -> other.equals(member) || regulars().contains(other))));
    }
  }

  private void equipProcesses() {
    if (!plan.hooks().clockRates().isEmpty()) {
      FaultHooks.removeLeftovers();
      this.<AutoCloseable>own(FaultHooks::removeLeftovers);
    }
    List<String> program = plan.target().command(plan.classesFirst(), plan.sizes());
    Sizes sizes = plan.sizes();
    int diskMebibytes =
        sizes != null && LoopDisk.reasonUnmountable() == null
            ? sizes.diskMebibytes()
            : plan.diskMebibytes();
    Path library = plan.hooks().shim() ? NativeHelpers.shim(plan.home()) : null;
    for (int i = 0; i < members().size(); i++) {
      MemberProcess member = member(i);
      if (diskMebibytes > 0) {
        disks.put(member, own(LoopDisk.make(plan.home(), member.name(), diskMebibytes)));
        member.useData(disk(member).directory().resolve("data"));
      }
      if (library != null) {
        shims.put(member, own(new Shim(library, plan.home().resolve(member + ".page"))));
      }
      List<String> command = new ArrayList<>(network.commandPrefix(i));
      command.addAll(plan.hooks().commandPrefix(i, shims.get(member)));
      command.addAll(program);
      member.runBy(Backend.processes(command, Map.of()));
    }
  }

  /** Starts the regular members that do not run, and waits until the cluster serves. */
  public void start() {
    startAndAwait(regulars());
    if (tls != null && !hasUsers) {
      try {
        FirstUsers.add(leader().channel(), CLIENT_USER);
        hasUsers = true;
      } catch (StatusRuntimeException e) {
        throw new HarnessException("users cannot be added: " + e.getMessage(), e);
      }
    }
  }

  /** Returns the members that clients know. */
  public List<MemberProcess> regulars() {
    return members().subList(0, plan.size());
  }

  @Override
  public List<MemberProcess> spares() {
    return members().subList(plan.size(), members().size());
  }

  @Override
  public Map<String, Machine> initialMembers() {
    return regulars().stream()
        .collect(Collectors.toMap(MemberProcess::name, MemberProcess::machine));
  }

  /** Returns the clients' TLS configuration; null for plain text. */
  public @Nullable SslContext tlsOfClients() {
    return tls == null ? null : tls.clientOf(CLIENT_USER);
  }

  /** Gives a Java client the same TLS configuration, once {@link #tlsOfClients} was called. */
  public LeaseClient.Builder secure(LeaseClient.Builder client) {
    return tls == null
        ? client
        : client.tls(
            tls.file("ca.pem"), tls.file(CLIENT_USER + ".pem"), tls.file(CLIENT_USER + ".key"));
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public Shim shim(MemberProcess member) {
    return Objects.requireNonNull(shims.get(member), "the plan has no shim");
  }

  @Override
  public LoopDisk disk(MemberProcess member) {
    return Objects.requireNonNull(disks.get(member), "the plan has no disks");
  }

  @Override
  public List<Path> classesFirst() {
    return plan.classesFirst();
  }

  @Override
  public @Nullable Sizes sizes() {
    return plan.sizes();
  }

  @Override
  public Footprint footprint(MemberProcess member) {
    LoopDisk disk = disks.get(member);
    return disk == null
        ? super.footprint(member)
        : disk.whileMounted(() -> super.footprint(member));
  }
}
