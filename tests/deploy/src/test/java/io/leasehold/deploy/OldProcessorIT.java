package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Compose;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the image's member and leasectl, with their AOT caches, on an emulated processor without
 * AVX.
 */
@Tag("containers")
@Timeout(900)
final class OldProcessorIT {
  private static final Path EMULATOR = Path.of("/usr/bin/qemu-x86_64-static");

  private static final String SCRIPT =
      """
      old_java="/qemu -cpu Westmere $(command -v java)"
      $old_java @/opt/leasehold/jvm.args io.leasehold.server.Main --election-timeout 5000 &
      until /opt/leasehold/bin/health 2>/dev/null; do kill -0 $!; sleep 1; done
      $old_java @/opt/leasehold/leasectl/jvm.args io.leasehold.cli.Main --command-timeout 2m lease grant 60
      """;

  @Test
  void aLeaseIsGranted() {
    String reason = Compose.reasonMissing();
    assumeTrue(reason == null, String.valueOf(reason));
    assumeTrue(
        Packages.ARCHITECTURE.equals("amd64") && Files.exists(EMULATOR),
        "needs x86-64 and qemu-user-static");
    List<String> command =
        List.of(
            "docker",
            "run",
            "--rm",
            "--no-healthcheck",
            "-v",
            EMULATOR + ":/qemu:ro",
            "--entrypoint",
            "timeout",
            Compose.IMAGE,
            "600",
            "bash",
            "-ec",
            SCRIPT);
    try (ChildProcess container = ChildProcess.start(Map.of(), command)) {
      assertThat(container.awaitExit(Duration.ofMinutes(11))).as(container::output).isZero();
      assertThat(container.output()).contains("granted with TTL(60s)");
    }
  }
}
