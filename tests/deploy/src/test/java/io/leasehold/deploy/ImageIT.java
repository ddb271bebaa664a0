package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the release image by running a member from it without a container engine. */
@Tag("long")
@Timeout(300)
final class ImageIT {
  private static final int PORT = 24_200;

  @TempDir Path directory;

  private static String buildah(String... arguments) {
    List<String> command = new ArrayList<>(List.of("buildah"));
    command.addAll(List.of(arguments));
    return HostPrograms.run(Path.of("/"), Map.of("BUILDAH_ISOLATION", "chroot"), command);
  }

  @Test
  void aMemberServesFromTheImageAndIsHealthy() throws Exception {
    assumeTrue(
        "root".equals(System.getProperty("user.name"))
            && HostPrograms.works("buildah", "--version"),
        "running an image without an engine takes root and buildah (Debian: apt install buildah)");
    Packages.assume(Packages.image());
    // buildah reads the archive uncompressed.
    Path archive = directory.resolve("image.tar");
    HostPrograms.run("sh", "-c", "gzip -dc '" + Packages.image() + "' >'" + archive + "'");
    String container = "leasehold-image-it";
    buildah("from", "--quiet", "--name=" + container, "docker-archive:" + archive);
    try {
      serve(container);
    } finally {
      buildah("rm", container);
    }
  }

  private void serve(String container) throws IOException, InterruptedException {
    String client = "http://127.0.0.1:" + PORT;
    String peer = "http://127.0.0.1:" + (PORT + 1);
    buildah(
        "config",
        "--env=LEASEHOLD_LISTEN_CLIENT_URLS=" + client,
        "--env=LEASEHOLD_LISTEN_PEER_URLS=" + peer,
        "--env=LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS=" + peer,
        "--env=LEASEHOLD_LISTEN_METRICS_URLS=http://127.0.0.1:" + (PORT + 2),
        container);
    // The image's own entry point.
    ProcessBuilder member =
        new ProcessBuilder(
                "buildah",
                "run",
                container,
                "--",
                "java",
                "@/opt/leasehold/jvm.args",
                "io.leasehold.server.Main")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile());
    member.environment().put("BUILDAH_ISOLATION", "chroot");
    Process process = member.start();
    try {
      assertThat(
              buildah(
                  "run",
                  container,
                  "--",
                  "leasectl",
                  "--endpoints=" + client,
                  "--command-timeout=60s",
                  "lease",
                  "grant",
                  "10"))
          .as(Files.readString(directory.resolve("log")))
          .contains("granted");
      assertThat(buildah("run", container, "--", "/opt/leasehold/bin/health")).isEmpty();
    } finally {
      // The member is below processes of buildah's own, which hand no signal on.
      process
          .descendants()
          .filter(one -> one.children().findAny().isEmpty())
          .forEach(ProcessHandle::destroy);
      assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(process.exitValue()).isZero();
  }
}
