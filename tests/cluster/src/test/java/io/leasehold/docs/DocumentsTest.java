package io.leasehold.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.leasehold.harness.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the classes and methods that the documents name exist. */
final class DocumentsTest {
  private static final Path ROOT = Path.of(System.getProperty("leasehold.root")).toAbsolutePath();

  /** A class, or a class and one of its methods, in code type. */
  private static final Pattern CLASS = Pattern.compile("`([A-Z][A-Za-z]+)(?:\\.([a-z]\\w*))?`");

  /** Protobuf's classes, which no page names and which take long to read. */
  private static final Pattern GENERATED =
      Pattern.compile(".*/io/leasehold/(api(?!/partition)|raft/proto|client/shaded)/.*");

  private static final Pattern SOURCE = Pattern.compile(".*/src/main/java/.*\\.java");
  private static final Pattern LITERAL = Pattern.compile("\"([^\"\n]*)\"");

  @Test
  void everyClassAndMethodThatTheDocumentsNameExists() throws IOException {
    JavaClasses classes =
        new ClassFileImporter()
            .withImportOption(location -> !location.matches(GENERATED))
            .importPackages("io.leasehold");
    Map<String, List<JavaClass>> byName =
        classes.stream().collect(Collectors.groupingBy(JavaClass::getSimpleName));
    Set<String> missing = new TreeSet<>();
    int named = 0;
    for (String document : List.of("architecture.md", "threads.md", "testing.md")) {
      Matcher matcher = CLASS.matcher(Files.readString(ROOT.resolve("docs/internals/" + document)));
      while (matcher.find()) {
        named++;
        String method = matcher.group(2);
        boolean exists =
            byName.getOrDefault(matcher.group(1), List.of()).stream()
                .anyMatch(
                    type ->
                        method == null
                            || type.getAllMembers().stream()
                                .map(JavaMember::getName)
                                .anyMatch(method::equals));
        if (!exists) {
          missing.add(document + ": " + matcher.group());
        }
      }
    }
    assertThat(missing).isEmpty();
    assertThat(named).isGreaterThan(40);
  }

  /** The page has the texts of libraries in code type, and our own in quotation marks. */
  @Test
  void everyMessageThatTroubleshootingQuotesIsInTheSources() throws IOException {
    StringBuilder literals = new StringBuilder();
    for (String module : List.of("lease-core", "lease-raft", "lease-server", "libs")) {
      for (Path file : Repository.sourceFiles(ROOT.resolve(module))) {
        if (SOURCE.matcher(file.toString()).matches()) {
          LITERAL
              .matcher(Files.readString(file))
              .results()
              .forEach(one -> literals.append(one.group(1)));
        }
      }
    }
    String page = Files.readString(ROOT.resolve("docs/run/troubleshooting.md")).replace('\n', ' ');

    assertThat(
            LITERAL
                .matcher(page)
                .results()
                .flatMap(one -> Stream.of(one.group(1).split(" \\.{3} "))))
        .hasSizeGreaterThan(20)
        .filteredOn(quoted -> literals.indexOf(quoted) < 0)
        .isEmpty();
  }

  @Test
  void manualListsEverySafetyRule() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/reference/guarantees.md"));
    assertThat(IntStream.rangeClosed(1, 10).mapToObj(n -> "**S" + n + ": "))
        .allMatch(page::contains);
  }

  @Test
  void everyCallOfOurOwnIsListedAmongTheDifferencesFromEtcd() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/reference/divergence.md"));
    String additions = page.substring(page.indexOf("## Additions"));
    for (Path file : Repository.sourceFiles(ROOT.resolve("libs/api/src/main/proto/leasehold/v1"))) {
      Matcher call = Pattern.compile("rpc (\\w+)\\(").matcher(Files.readString(file));
      while (call.find()) {
        assertThat(additions).containsPattern("[`.]" + call.group(1) + "`");
      }
    }
  }
}
