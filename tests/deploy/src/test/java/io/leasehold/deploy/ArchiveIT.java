package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Conditions;
import io.leasehold.harness.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the release archive, unpacked outside the checkout. */
@Tag("long")
@Timeout(300)
final class ArchiveIT {
  private static final int BASE_PORT = 24_100;

  @TempDir Path directory;

  private String run(String script, String... arguments) {
    Path home = directory.resolve("leasehold-" + Packages.VERSION);
    List<String> command =
        Stream.concat(Stream.of("./" + script), Arrays.stream(arguments)).toList();
    return HostPrograms.run(home, Map.of("HOME", directory.toString(), "JDK_ONLY", ""), command)
        .stripTrailing();
  }

  private Path unpack(String architecture) {
    Path archive = Packages.archive(architecture);
    Packages.assume(archive);
    HostPrograms.run("tar", "-xf", archive.toString(), "-C", directory.toString());
    return directory.resolve("leasehold-" + Packages.VERSION);
  }

  @Test
  void theArchiveOfAnotherPlatformSaysSo() {
    Path home = unpack(Packages.ARCHITECTURE.equals("amd64") ? "arm64" : "amd64");
    for (String script : List.of("./leasehold", "./leasehold-server", "./leasectl")) {
      HostPrograms.Ended result = HostPrograms.attempt(home, Map.of(), List.of(script, "status"));
      assertThat(result.output()).contains("this package is for Linux", "but this machine is");
      assertThat(result.exitCode()).isOne();
    }
  }

  @Test
  void theManPageNamesTheDataDirectoryOfAnInstallation() {
    assertThat(unpack("all").resolve("man/leasehold.1")).content().contains(" ~/.leasehold");
  }

  @ParameterizedTest
  @ValueSource(strings = {"all", "%s", "%s-jre"})
  void aClusterRunsFromWhereTheArchiveIsUnpacked(String kind) throws Exception {
    String architecture = kind.replace("%s", Packages.ARCHITECTURE);
    Path runtime = unpack(architecture).resolve("runtime/bin/java");
    String endpoint = "--endpoints=127.0.0.1:" + BASE_PORT;
    try {
      assertThat(run("leasehold", "up", "--base-port", "" + BASE_PORT))
          .contains("3 members", "every member says that it is gone");
      assertThat(run("leasectl", endpoint, "lease", "grant", "10")).contains("granted");
      assertThat(run("leasehold", "status")).contains("ready");
      if (kind.endsWith("-jre")) {
        assertThat(Files.size(Packages.archive(architecture))).isLessThan(70_000_000);
        assertThat(
                run(
                    "leasectl",
                    endpoint,
                    "lock",
                    "a",
                    "--",
                    "sh",
                    "-c",
                    "readlink /proc/$PPID/exe"))
            .isEqualTo(runtime.toString());
        assertThat(
                ProcessHandle.allProcesses()
                    .flatMap(process -> process.info().commandLine().stream()))
            .anyMatch(line -> line.startsWith(runtime + " ") && line.contains("-Xmx512m"));
      }
    } finally {
      run("leasehold", "down");
      // Waits for the archive that leasectl makes in the background, among the files to delete.
      Path lock = directory.resolve("leasehold-" + Packages.VERSION + "/start/background");
      Conditions.await("no training", Duration.ofMinutes(2), () -> !Files.isSymbolicLink(lock));
    }
    // Where a user's data is, not among the programs.
    assertThat(directory.resolve(".leasehold/n1")).isDirectory();
    assertThat(run("leasehold-server", "--version")).contains(Packages.VERSION);
  }

  @Test
  void everyLibraryIsInTheBillOfMaterialsAndHasALicence() throws Exception {
    Path home = unpack("all");
    String materials = Files.readString(home.resolve("sbom.json"));
    String licenses = Files.readString(home.resolve("licenses/README.txt"));
    List<Path> jars;
    try (Stream<Path> files = Files.list(home.resolve("lib"))) {
      jars = files.toList();
    }
    assertThat(jars).hasSizeGreaterThan(30);
    for (Path jar : jars) {
      String name = jar.getFileName().toString().replace(".jar", "");
      assertThat(licenses).contains(name + ": ");
      // pkg:maven/GROUP/NAME@VERSION
      assertThat(materials).contains(name.replaceFirst("-(?=\\d)", "@"));
    }
    assertThat(materials).contains("jraft-core");
    assertThat(home.resolve("LICENSE")).exists();
  }
}
