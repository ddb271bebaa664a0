package io.leasehold.harness;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.ContainerNetwork;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ComposeContainer;
import org.testcontainers.containers.DockerComposeContainer;
import org.testcontainers.lifecycle.Startable;

/**
 * Runs the members of one of the repository's Compose files, with Testcontainers. Closing it
 * removes their containers, volumes and network. One thread at a time.
 */
public final class Compose implements Backend, AutoCloseable {
  public static final String IMAGE =
      System.getProperty(
          "leasehold.image", System.getenv().getOrDefault("LEASEHOLD_IMAGE", "leasehold:local"));

  private static final String PROJECT_LABEL = "com.docker.compose.project";
  private static final String SERVICE_LABEL = "com.docker.compose.service";

  private final ComposeFiles files;
  private final List<File> paths;
  private final Map<String, Boolean> madeAsReplacement = new HashMap<>();

  /** How much of each container's output is in its member's log. */
  private final Map<String, AtomicLong> loggedFrames = new HashMap<>();

  private String project = "";
  private int addressesGiven;

  /** Prepares members with further flags. The start of the first one starts all. */
  public Compose(Path home, int size, List<String> flags) {
    files = new ComposeFiles(size, flags);
    paths = files.write(home);
    removeAll(labels -> RunTag.isOver(labels.getOrDefault(ComposeFiles.OWNER_LABEL, "")));
  }

  /** Returns a one-line reason why containers are unavailable here; null if they are available. */
  public static @Nullable String reasonMissing() {
    if (!DockerClientFactory.instance().isDockerAvailable()) {
      return "no container engine can be reached";
    } else if (!isInstalled()) {
      return "neither docker compose nor docker-compose is there";
    }
    return HostPrograms.works("docker", "image", "inspect", IMAGE)
        ? null
        : "no image " + IMAGE + "; build it with make image";
  }

  public static boolean isInstalled() {
    return isPlugin() || HostPrograms.works("docker-compose", "version");
  }

  /** Returns the words that Compose is called with. */
  public static List<String> command() {
    return isPlugin() ? List.of("docker", "compose") : List.of("docker-compose");
  }

  private static boolean isPlugin() {
    return HostPrograms.works("docker", "compose", "version");
  }

  public static DockerClient docker() {
    return DockerClientFactory.lazyClient();
  }

  /** Returns the members' addresses, as the host reaches them. */
  public List<Machine> machines() {
    return files.machines();
  }

  /**
   * The files have the member's settings. Only {@code --replace-member=true} can differ between
   * starts.
   */
  @Override
  public Program start(MemberProcess member, List<String> flags) {
    if (project.isEmpty()) {
      up();
    }
    boolean replaces = flags.contains("--replace-member=true");
    if (!Objects.equals(madeAsReplacement.put(member.name(), replaces), replaces)) {
      recreate(member.name(), replaces);
    }
    String id = id(member.name());
    return new ContainerProgram(
        id, member.log(), loggedFrames.computeIfAbsent(id, none -> new AtomicLong()));
  }

  private void up() {
    Startable all =
        isPlugin()
            ? new ComposeContainer("leasehold-test-", paths).withEnv(files.variables())
            : new DockerComposeContainer<>("leasehold-test-", paths).withEnv(files.variables());
    all.start();
    project = container("n1").getLabels().getOrDefault(PROJECT_LABEL, "");
    machines().forEach(machine -> madeAsReplacement.put(machine.name(), false));
  }

  private void recreate(String member, boolean replaces) {
    Map<String, String> variables = new HashMap<>(files.variables());
    variables.put("LEASEHOLD_REPLACE_MEMBER", Boolean.toString(replaces));
    variables.put(
        "DOCKER_HOST",
        DockerClientFactory.instance().getTransportConfig().getDockerHost().toString());
    List<String> command = new ArrayList<>(command());
    paths.forEach(path -> command.addAll(List.of("-f", path.toString())));
    command.addAll(List.of("-p", project, "up", "-d", "--no-build", "--no-deps", member));
    HostPrograms.run(Repository.root(), variables, command);
  }

  /** Removes a stopped member's container; its volume stays. */
  public void remove(String member) {
    docker().removeContainerCmd(id(member)).withForce(true).exec();
    madeAsReplacement.remove(member);
  }

  @Override
  public void wipe(MemberProcess member) {
    remove(member.name());
    docker().removeVolumeCmd(project + "_" + member.name()).exec();
  }

  /** Takes a member off the network. Clients cannot reach it either. */
  public void detach(String member) {
    docker()
        .disconnectFromNetworkCmd()
        .withNetworkId(network())
        .withContainerId(id(member))
        .withForce(true)
        .exec();
  }

  /** Reconnects a member under the same name, with a new address. */
  public void attach(String member) {
    var address = new ContainerNetwork.Ipam().withIpv4Address(files.address(++addressesGiven));
    docker()
        .connectToNetworkCmd()
        .withNetworkId(network())
        .withContainerId(id(member))
        .withContainerNetwork(
            new ContainerNetwork().withAliases(List.of(member)).withIpamConfig(address))
        .exec();
  }

  /** Runs a shell command in a member's container, and returns its output. */
  public String execute(String member, String command) {
    return HostPrograms.run("docker", "exec", id(member), "sh", "-c", command);
  }

  public InspectContainerResponse inspect(String member) {
    return docker().inspectContainerCmd(id(member)).exec();
  }

  public String network() {
    return project + "_default";
  }

  private String id(String member) {
    return container(member).getId();
  }

  private Container container(String member) {
    Map<String, String> labels = new HashMap<>(files.labels());
    labels.put(SERVICE_LABEL, member);
    return docker().listContainersCmd().withShowAll(true).withLabelFilter(labels).exec().stream()
        .findFirst()
        .orElseThrow(() -> new HarnessException(member + " has no container"));
  }

  @Override
  public void close() {
    removeAll(labels -> labels.entrySet().containsAll(files.labels().entrySet()));
    files.release();
  }

  /** Removes the containers, volumes and networks of the test clusters whose labels match. */
  private static void removeAll(Predicate<Map<String, String>> which) {
    List<String> owned = List.of(ComposeFiles.OWNER_LABEL);
    Cleanup all = new Cleanup();
    docker().listContainersCmd().withShowAll(true).withLabelFilter(owned).exec().stream()
        .filter(each -> which.test(each.getLabels()))
        .forEach(
            each -> all.attempt(docker().removeContainerCmd(each.getId()).withForce(true)::exec));
    docker().listVolumesCmd().withFilter("label", owned).exec().getVolumes().stream()
        .filter(each -> which.test(each.getLabels()))
        .forEach(each -> all.attempt(docker().removeVolumeCmd(each.getName())::exec));
    docker().listNetworksCmd().withFilter("label", owned).exec().stream()
        .filter(each -> which.test(each.getLabels()))
        .forEach(each -> all.attempt(docker().removeNetworkCmd(each.getId())::exec));
    all.finish("containers are left");
  }
}
