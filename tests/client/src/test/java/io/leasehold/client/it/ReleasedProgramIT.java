package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the README's program, and one compiled against the last release, run with this jar.
 */
@Tag("tools")
final class ReleasedProgramIT extends WithClient {
  private static final String PROGRAM = "ReleasedProgram";

  @TempDir Path classes;

  @Test
  void programCompiledAgainstTheLastReleaseStillRuns() throws Exception {
    Path root = Path.of(System.getProperty("leasehold.root"));
    compile(
        root.resolve("tests/client/src/test/resources/released/" + PROGRAM + ".java"),
        root.resolve("clients/java/src/test/resources/api/last-release.jar"));
    run(PROGRAM);
  }

  @Test
  void theLockInTheReadmeRuns() throws Exception {
    Path root = Path.of(System.getProperty("leasehold.root"));
    String snippet = Files.readString(root.resolve("README.md")).split("```(java)?\n", -1)[1];
    String source =
        """
        import io.leasehold.client.*;
        import java.time.Duration;
        public class Readme {
          static String backup(long token) { return "backup-" + token; }
          public static void main(String[] args) throws Exception { %s }
        }
        """
            .formatted(snippet.replace("\"127.0.0.1:2379\"", "args[0]"));
    compile(
        Files.writeString(classes.resolve("Readme.java"), source),
        Path.of(LeaseClient.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    run("Readme");
  }

  private void run(String program) throws Exception {
    URL[] compiled = {classes.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(compiled, LeaseClient.class.getClassLoader())) {
      Method main = loader.loadClass(program).getMethod("main", String[].class);
      Object unused = main.invoke(null, (Object) new String[] {cluster.endpoints()});
    }
  }

  private void compile(Path source, Path client) {
    ByteArrayOutputStream problems = new ByteArrayOutputStream();
    int end =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                problems,
                problems,
                "-proc:none",
                "-classpath",
                client.toString(),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(end).as(problems.toString(StandardCharsets.UTF_8)).isZero();
  }
}
