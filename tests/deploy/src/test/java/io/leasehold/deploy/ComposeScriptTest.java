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
    case $* in
      *--services*) printf '%s\\n' n1 n2 n3 ;;
      *config) echo 'name: here' ;;
      'volume ls'*) [ ! -e projects ] || cat projects ;;
    esac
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
  void initKeepsTheProjectAndTheSettingsOfAnInstallation() throws IOException {
    Files.writeString(directory.resolve("projects"), "other\nhere\n");
    Path settings = Files.writeString(directory.resolve(".env"), "TOKEN=restored");
    assertThat(run("init --new").output()).contains("has volumes already");
    assertThat(run("init").output()).contains("existing volumes");
    assertThat(run("init").exitCode()).isZero();
    assertThat(Files.readAllLines(settings))
        .containsExactly(
            "TOKEN=restored", "COMPOSE_PROJECT_NAME=here", "LEASEHOLD_INITIALIZED=true");
  }

  @Test
  void initStartsEmptyBesideAnotherClusterOnlyOnPurpose() throws IOException {
    Files.writeString(directory.resolve("projects"), "former\n");
    Path settings = directory.resolve(".env");
    assertThat(run("init").output()).contains("would start empty", "former", "init --new");
    assertThat(run("init form").output()).contains("has no volume n1");
    assertThat(settings).doesNotExist();

    assertThat(run("init former").exitCode()).isZero();
    assertThat(settings).content().contains("COMPOSE_PROJECT_NAME=former");
    assertThat(run("init --new").output()).contains("project here, with new, empty volumes");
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
  void backupPassesOnTheFlagThatLeasectlAdvises() {
    assertThat(run("backup a.db --other").exitCode()).isEqualTo(2);
    assertThat(run("backup a.db --allow-stale").exitCode()).isZero();
    assertThat(directory.resolve("calls")).content().contains(".db --allow-stale");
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
