package io.leasehold.deploy;

import com.github.dockerjava.api.model.HostConfig;
import io.leasehold.harness.Compose;
import io.leasehold.harness.HostPrograms;
import java.util.List;
import java.util.Map;

/**
 * Runs Leasehold clients in a container that uses the members' network and image. It knows the
 * members by name only. Closing it removes it. Test thread only.
 */
final class ClientContainer implements AutoCloseable {

  private final String id;

  /** Starts bash with these lines, in which leasectl asks all members. */
  ClientContainer(ComposeCluster cluster, String script) {
    String endpoints =
        String.join(",", cluster.members().stream().map(one -> one.name() + ":2379").toList());
    id =
        Compose.docker()
            .createContainerCmd(Compose.IMAGE)
            .withEntrypoint("bash", "-c", script)
            .withEnv("LEASECTL_ENDPOINTS=" + endpoints)
            .withHostConfig(
                HostConfig.newHostConfig()
                    .withNetworkMode(cluster.compose.network())
                    .withReadonlyRootfs(true)
                    .withTmpFs(Map.of("/tmp", "")))
            .exec()
            .getId();
    Compose.docker().startContainerCmd(id).exec();
  }

  boolean isRunning() {
    return Boolean.TRUE.equals(
        Compose.docker().inspectContainerCmd(id).exec().getState().getRunning());
  }

  /** Returns the lines that the clients have printed so far, complaints among them. */
  List<String> printed() {
    return HostPrograms.run("docker", "logs", id).lines().toList();
  }

  @Override
  public void close() {
    Compose.docker().removeContainerCmd(id).withForce(true).exec();
  }
}
