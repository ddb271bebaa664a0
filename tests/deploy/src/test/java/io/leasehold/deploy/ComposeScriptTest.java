package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what leasehold-compose asks of a fake docker. */
final class ComposeScriptTest {
  @TempDir Path directory;

  @BeforeEach
  void createDocker() throws IOException {
    Path docker =
        Files.writeString(
            directory.resolve("docker"),
            """
    #!/bin/sh
    echo "$*" >>calls
    case $* in *--services*) printf '%s\\n' n1 n2 n3 ;; esac
    """);
    assertThat(docker.toFile().setExecutable(true)).isTrue();
  }

  private HostPrograms.Ended run(String words) {
    return HostPrograms.attempt(
        directory,
        Map.of("PATH", directory + ":" + System.getenv("PATH")),
        List.of(
            "sh", "-c", "\"$0\" " + words, SourceTree.path("deploy/leasehold-compose").toString()));
  }

  @Test
  void aBackupHasNoTimeLimit() {
    assertThat(run("backup a.db").exitCode()).isZero();
    assertThat(directory.resolve("calls"))
        .content()
        .contains("snapshot save")
        .doesNotContain("timeout");
  }

  @Test
  void recoverPassesOnTheFlagsThatLeasectlAdvises() {
    assertThat(run("recover n1 0 --lost n2,n3 --user=root:secret").exitCode()).isZero();
    assertThat(directory.resolve("calls"))
        .content()
        .containsPattern("leasectl recover .* --lost n2,n3 --user=root:secret");
  }

  @Test
  void wrongFlagsStopNoMember() {
    assertThat(run("recover n1 0 --dry-run").output()).contains("does not take --dry-run");
    assertThat(run("recover n1 0 --lost").output()).contains("--lost needs a value");
    assertThat(run("restore docker 0 --secured").output()).contains("before the command");
    assertThat(directory.resolve("calls")).content().doesNotContain(" stop ");
  }
}
