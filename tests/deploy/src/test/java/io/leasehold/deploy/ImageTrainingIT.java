package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.Compose;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the image has the JVM's cache, and can also be built without it. */
@Tag("containers")
@Timeout(600)
final class ImageTrainingIT {
  /** Takes the existing image apart. The training fails, because its workload's jar is missing. */
  private static final String BUILD_STAGE =
      """
    FROM %s AS build
    USER root
    RUN mkdir -p /image/application /image/data && mv /opt/leasehold /image/libraries
    RUN cd /image/libraries && rm -rf jvm.args start.archive leasectl
    COPY training /image/training
    """
          .formatted(Compose.IMAGE);

  private static final String GRANT =
      """
    java @/opt/leasehold/jvm.args io.leasehold.server.Main &
    leasectl --command-timeout 2m lease grant 60
    """;

  @TempDir Path context;

  @BeforeEach
  void assumeImage() {
    String reason = Compose.reasonMissing();
    assumeTrue(reason == null, String.valueOf(reason));
  }

  private static String runIn(String image, String script) {
    return HostPrograms.run("docker", "run", "--rm", "--entrypoint", "sh", image, "-ec", script);
  }

  @Test
  void theImageIsTrained() {
    assertThat(runIn(Compose.IMAGE, "cd /opt/leasehold; test -s start.archive; cat jvm.args"))
        .contains("start.archive");
  }

  @Test
  void anImageWhoseTrainingFailsServes() throws IOException {
    Path training = Files.createDirectory(context.resolve("training"));
    for (String script : List.of("train-start", "jvm-args")) {
      Files.copy(SourceTree.path("deploy/scripts/" + script), training.resolve(script));
    }
    for (String suffix : List.of("", ".args")) {
      Files.copy(
          SourceTree.path("clients/leasectl/src/main/dist/prepare" + suffix),
          training.resolve("prepare-leasectl" + suffix));
    }
    String original = SourceTree.text("deploy/Dockerfile").replace("${RUNTIME_IMAGE}", "build");
    Files.writeString(
        context.resolve("Dockerfile"),
        BUILD_STAGE + original.substring(original.indexOf("FROM build AS trained")));
    String image = "leasehold:untrained-" + ProcessHandle.current().pid();
    HostPrograms.run("docker", "build", "--force-rm", "-t", image, context.toString());
    try {
      assertThat(runIn(image, "cd /opt/leasehold; ls; cat jvm.args"))
          .doesNotContain("start.archive");
      assertThat(runIn(image, GRANT)).contains("granted with TTL(60s)");
    } finally {
      HostPrograms.run("docker", "rmi", image);
    }
  }
}
