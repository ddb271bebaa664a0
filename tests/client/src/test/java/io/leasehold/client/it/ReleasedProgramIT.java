package io.leasehold.client.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.LeaseClient;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a program compiled against the last release runs with the current jar. */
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
    URL[] compiled = {classes.toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(compiled, LeaseClient.class.getClassLoader())) {
      Method main = loader.loadClass(PROGRAM).getMethod("main", String[].class);
      Object unused = main.invoke(null, (Object) new String[] {cluster.endpoints()});
    }
  }

  private void compile(Path source, Path released) {
    ByteArrayOutputStream problems = new ByteArrayOutputStream();
    int end =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                problems,
                problems,
                "-proc:none",
                "-classpath",
                released.toString(),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(end).as(problems.toString(StandardCharsets.UTF_8)).isZero();
  }
}
