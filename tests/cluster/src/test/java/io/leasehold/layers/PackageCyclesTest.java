package io.leasehold.layers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import io.leasehold.harness.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Tests the packages of every module for cycles. It reads sources, since some modules are built
 * after this one.
 */
final class PackageCyclesTest {
  private static final Pattern PACKAGE = Pattern.compile("(?m)^package ([\\w.]+);");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^import (?:static )?(io\\.leasehold[a-z0-9.]*)\\.[A-Z]");

  /** Its types are the client's API, which cannot move, and they construct their implementation. */
  private static final String CLIENT_API = "io.leasehold.client";

  @Test
  void noPackageDependsOnItself() throws IOException {
    MutableGraph<String> uses = GraphBuilder.directed().build();
    for (Path file : sources()) {
      String source = Files.readString(file);
      String own = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
      IMPORT
          .matcher(source)
          .results()
          .map(found -> found.group(1))
          .filter(used -> !used.equals(own) && !(own.equals(CLIENT_API) && used.startsWith(own)))
          .forEach(used -> uses.putEdge(own, used));
    }
    assertThat(uses.nodes()).hasSizeGreaterThan(80);
    assertThat(uses.edges())
        .filteredOn(edge -> Graphs.reachableNodes(uses, edge.target()).contains(edge.source()))
        .as("imports in a cycle")
        .isEmpty();
  }

  @Test
  void theFenceImportsNoTypeOfTheApiThatImportsTheFence() throws IOException {
    String fence = CLIENT_API + ".internal.sql";
    List<String> usersOfTheFence = new ArrayList<>();
    List<String> linesOfTheFence = new ArrayList<>();
    for (Path file : sources()) {
      List<String> lines = Files.readAllLines(file);
      if (lines.contains("package " + fence + ";")) {
        linesOfTheFence.addAll(lines);
      } else if (lines.stream().anyMatch(line -> line.startsWith("import " + fence))) {
        usersOfTheFence.add(CLIENT_API + "." + file.getFileName().toString().replace(".java", ""));
      }
    }
    assertThat(linesOfTheFence).isNotEmpty();
    assertThat(usersOfTheFence)
        .isNotEmpty()
        .allSatisfy(user -> assertThat(linesOfTheFence).doesNotContain("import " + user + ";"));
  }

  private static List<Path> sources() throws IOException {
    Path root = Repository.root();
    return Repository.sourceFiles(root).stream()
        .filter(file -> root.relativize(file).toString().matches(".*/src/main/java/.*\\.java"))
        .toList();
  }
}
