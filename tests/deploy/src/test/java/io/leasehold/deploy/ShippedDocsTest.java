package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the step that copies the documentation into the packages, and so all of its links. */
final class ShippedDocsTest {
  @TempDir Path out;

  private HostPrograms.Ended ship(Path sources) {
    String java = System.getProperty("java.home") + "/bin/java";
    String program = SourceTree.path("deploy/package/src/ShippedDocs.java").toString();
    return HostPrograms.attempt(out, Map.of(), List.of(java, program, sources.toString(), "."));
  }

  @Test
  void linksLeadToShippedFilesOrBecomePaths() {
    HostPrograms.Ended result = ship(SourceTree.ROOT);
    assertThat(result.exitCode()).as(result.output()).isZero();
    assertThat(out.resolve("run/console.png")).exists();
    assertThat(out.resolve("run/console.md")).content().contains("](console.png)");
    assertThat(out.resolve("console.md")).content().contains("](run/console.png)");
    assertThat(out.resolve("client.md")).content().contains("LeaseClient");
    assertThat(out.resolve("use/gateway.md")).content().contains("rpc.proto` in the sources)");
  }

  @Test
  void aLinkToAMissingFileOrHeadingFailsTheBuild(@TempDir Path sources) throws IOException {
    Files.createDirectory(sources.resolve("docs"));
    Files.writeString(sources.resolve("README.md"), "# A\n[a](#a) [b](#b) [c](docs/c.md)\n");
    HostPrograms.Ended result = ship(sources);
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.output())
        .contains("README.md: dead link to #b", "README.md: dead link to docs/c.md")
        .doesNotContain("#a");
  }
}
