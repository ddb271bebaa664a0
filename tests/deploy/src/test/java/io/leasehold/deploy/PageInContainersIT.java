package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;

/** Tests the Compose instructions in docs/run/deployment.md with the release packages. */
@Tag("containers")
@Timeout(600)
final class PageInContainersIT {
  /** Beside whatever else runs on this machine's loopback. */
  private static final String ADDRESS = "127.0.0.78";

  @TempDir Path directory;

  private String run(String script) {
    return HostPrograms.run(
        directory,
        Map.of("COMPOSE_PROJECT_NAME", "leasehold-install-page"),
        List.of("sh", "-ec", script));
  }

  @Test
  void documentedContainerStepsStartAThreeMemberCluster() throws Exception {
    assumeTrue(
        DockerClientFactory.instance().isDockerAvailable(), "no container engine can be reached");
    assumeTrue(HostPrograms.works("docker", "compose", "version"), "docker has no compose plugin");
    Packages.assume(Packages.archive("all"));
    Packages.assume(Packages.image());
    for (Path file : List.of(Packages.archive("all"), Packages.image())) {
      Files.createSymbolicLink(directory.resolve(file.getFileName()), file);
    }
    List<String> commands = Packages.code("docker compose exec n1 leasectl --command-timeout");
    String home = "leasehold-" + Packages.VERSION;
    String script =
        String.join("\n", commands)
            .replace(
                "cd " + home, "cd " + home + "\nsed -i 's/127.0.0.1/" + ADDRESS + "/' compose.yaml")
            // The engine may have the volumes of other clusters.
            .replace("leasehold-compose init", "leasehold-compose init --new");
    try {
      assertThat(run(script)).contains("granted with TTL(10s)");
    } finally {
      run("cd " + home + " && docker compose down -v -t 5");
    }
  }
}
