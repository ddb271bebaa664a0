package io.leasehold.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the first step of {@code ./leasehold up}, which runs before any library is fetched. */
final class WithoutLibrariesTest {
  private static final Path SOURCES = Path.of("src/main/java/io/leasehold/launch");

  @Test
  void thisPackageCompilesWithTheJdkAlone(@TempDir Path classes) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", classes.toString(), "-d", classes.toString()));
    try (DirectoryStream<Path> files = Files.newDirectoryStream(SOURCES, "[A-Z]*.java")) {
      files.forEach(file -> arguments.add(file.toString()));
    }
    StringWriter errors = new StringWriter();
    PrintWriter out = new PrintWriter(errors, true);
    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(out, out, arguments.toArray(String[]::new));
    assertThat(status).as("%s", errors).isZero();
  }
}
