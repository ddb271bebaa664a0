package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the release archive, unpacked outside the checkout. */
@Tag("long")
@Timeout(300)
final class ArchiveIT {
  private static final int BASE_PORT = 24_100;

  @TempDir Path directory;

  private Shell.Result run(String script, String... arguments) {
    Path home = directory.resolve("leasehold-" + Packages.VERSION);
    List<String> command =
        Stream.concat(Stream.of("./" + script), Arrays.stream(arguments)).toList();
    return Shell.run(home, Map.of("HOME", directory.toString()), command);
  }

  @Test
  void aClusterRunsFromWhereTheArchiveIsUnpacked() throws Exception {
    Packages.assume(Packages.archive());
    Shell.run("tar", "-xf", Packages.archive().toString(), "-C", directory.toString());
    String endpoint = "--endpoints=127.0.0.1:" + BASE_PORT;
    try {
      assertThat(run("leasehold", "up", "--base-port", "" + BASE_PORT).text())
          .contains("3 members", "every member says that it is gone");
      assertThat(run("leasectl", endpoint, "lease", "grant", "10").text()).contains("granted");
      assertThat(run("leasehold", "status").text()).contains("ready");
    } finally {
      run("leasehold", "down");
    }
    // Where a user's data is, not among the programs.
    assertThat(directory.resolve(".leasehold/n1")).isDirectory();
    assertThat(run("leasehold-server", "--version").text()).contains(Packages.VERSION);
  }

  @Test
  void everyLibraryIsInTheBillOfMaterialsAndHasALicence() throws Exception {
    Packages.assume(Packages.archive());
    Shell.run("tar", "-xf", Packages.archive().toString(), "-C", directory.toString());
    Path home = directory.resolve("leasehold-" + Packages.VERSION);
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
