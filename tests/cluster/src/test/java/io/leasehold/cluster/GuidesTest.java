package io.leasehold.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the guides show the example programs as they are in their files. */
final class GuidesTest {
  private static final Set<String> WITHOUT_GUIDE =
      Set.of("package-info.java", "celery_tasks.py", "django_site.py", "fastapi_app.py");

  static Stream<Path> programs() throws IOException {
    Path testkit = Distribution.ROOT.resolve("clients/testkit/src/test/java/io/leasehold/testkit");
    return Stream.of(
            Guides.files(Guides.JAVA, ".java"),
            Guides.files(testkit.resolve("example"), ".java"),
            Guides.files(Guides.EXAMPLES.resolve("go"), ".go"),
            Guides.files(Guides.EXAMPLES.resolve("python"), ".py"),
            Guides.files(Guides.EXAMPLES.resolve("node"), ".mjs"))
        .flatMap(List::stream)
        .filter(file -> !WITHOUT_GUIDE.contains(file.getFileName().toString()));
  }

  @ParameterizedTest
  @MethodSource("programs")
  void aGuideShowsTheWholeProgramAndTheReadmeListsIt(Path program) throws IOException {
    // Without its package, a reader can save a Java program in any folder.
    String source = Files.readString(program).replaceFirst("^package .*;\n\n", "");
    assertThat(Guides.block(Guides.from(program), "")).isEqualTo(source);
    assertThat(Guides.EXAMPLES.resolve("README.md"))
        .content()
        .contains("](" + Guides.EXAMPLES.relativize(program) + ")");
  }
}
