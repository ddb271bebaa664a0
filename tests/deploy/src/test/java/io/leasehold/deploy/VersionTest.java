package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.harness.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;

/**
 * Tests that the version is the same everywhere, and that published artifacts meet a public
 * repository's requirements.
 */
final class VersionTest {
  private static final String FIX = "fix it with tools/set-version " + Packages.VERSION;
  private static final Pattern NAMED =
      Pattern.compile(
          "(?:leasehold[-_:](?:image-|chart-)?"
              + "|io\\.leasehold:[a-z-]+:"
              + "|<groupId>io\\.leasehold</groupId>\\s*"
              + "<artifactId>[a-z-]+</artifactId>\\s*<version>)"
              + "(\\d+\\.\\d+\\.\\d+(?:-SNAPSHOT)?)");

  /** Examples are projects of their own. */
  private static final String NAMED_BY_EXAMPLE =
      "/project/properties/leasehold.version"
          + "|//dependency[groupId='io.leasehold']/version[not(contains(., '$'))]";

  private final XPath paths = XPathFactory.newInstance().newXPath();

  private static List<Path> poms() throws IOException {
    return Repository.sourceFiles(SourceTree.ROOT).stream()
        .filter(file -> file.endsWith("pom.xml"))
        .toList();
  }

  private static Document parse(Path pom) throws Exception {
    return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
  }

  private String value(Document pom, String path) throws Exception {
    return paths.evaluate(path, pom).strip();
  }

  private boolean isOurs(Document pom) throws Exception {
    return value(pom, "/project/groupId").equals("io.leasehold")
        || value(pom, "/project/parent/groupId").equals("io.leasehold");
  }

  private String version(Document pom) throws Exception {
    if (!isOurs(pom)) {
      return value(pom, NAMED_BY_EXAMPLE);
    }
    String version = value(pom, "/project/version");
    return version.isEmpty() ? value(pom, "/project/parent/version") : version;
  }

  @Test
  void everyPomHasTheVersionOfTheProject() throws Exception {
    assertThat(poms()).hasSizeGreaterThan(30);
    for (Path pom : poms()) {
      assertThat(version(parse(pom))).as(pom + "; " + FIX).isEqualTo(Packages.VERSION);
    }
  }

  @Test
  void docsChartAndManifestsUseTheProjectVersion() throws IOException {
    List<Path> files = new ArrayList<>();
    files.add(SourceTree.path("README.md"));
    files.add(SourceTree.path("deploy/package/compose.yaml"));
    for (String directory : List.of("docs", "deploy/kubernetes")) {
      Repository.sourceFiles(SourceTree.path(directory)).stream()
          .filter(file -> !file.toString().endsWith(".png"))
          .forEach(files::add);
    }
    int named = 0;
    for (Path file : files) {
      Matcher matcher = NAMED.matcher(Files.readString(file));
      while (matcher.find()) {
        named++;
        assertThat(matcher.group(1))
            .as(file + ": " + matcher.group() + "; " + FIX)
            .isEqualTo(Packages.VERSION);
      }
    }
    assertThat(named).isGreaterThan(10);
    assertThat(SourceTree.text("deploy/helm/leasehold/Chart.yaml"))
        .as(FIX)
        .contains("\nversion: " + Packages.VERSION + "\n", "\nappVersion: " + Packages.VERSION);
  }

  @Test
  void everyPublishedArtifactHasANameAndIsInTheBom() throws Exception {
    String bom = SourceTree.text("libs/bom/pom.xml");
    int published = 0;
    for (Path pom : poms()) {
      Document project = parse(pom);
      boolean isPublished =
          isOurs(project)
              && !value(project, "/project/properties/maven.deploy.skip").equals("true")
              && !value(project, "/project/packaging").equals("pom");
      if (isPublished) {
        published++;
        String artifact = value(project, "/project/artifactId");
        assertThat(value(project, "/project/name")).as(pom + " needs a name").isNotEmpty();
        assertThat(value(project, "/project/description")).as(pom + " needs one").isNotEmpty();
        assertThat(bom)
            .as("leasehold-bom needs " + artifact + ", or its POM maven.deploy.skip")
            .contains("<artifactId>" + artifact + "</artifactId>");
      }
    }
    assertThat(published).isGreaterThan(15);
  }

  @Test
  void parentAndBomHavePublishingMetadata() throws Exception {
    for (String file : new String[] {"pom.xml", "libs/bom/pom.xml"}) {
      Document project = parse(SourceTree.path(file));
      for (String path :
          new String[] {
            "name",
            "description",
            "url",
            "licenses/license/name",
            "scm/url",
            "scm/connection",
            "developers/developer/name"
          }) {
        assertThat(value(project, "/project/" + path)).as(file + ": " + path).isNotEmpty();
      }
    }
  }
}
