import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the documentation into a package and adjusts its links. A link to a file that is not
 * shipped becomes a plain path. Fails on a link to a missing file or heading. Run from source.
 *
 * <p>Arguments: the root of the sources, the directory to write to.
 */
public final class ShippedDocs {
  /**
   * Pages that are installed at the top as well, where units, alert rules and runbooks expect them.
   * They are copies: a page's relative links would be dead behind a symbolic link.
   */
  private static final Pattern ALSO_AT_TOP =
      Pattern.compile(
          "(architecture|configuration|console|deployment|divergence|gateway|glossary"
              + "|leasectl|liquibase|metrics|migrating-from-etcd|operations|performance"
              + "|quarkus-micronaut|security|shedlock|sizing|spring-boot|spring-integration"
              + "|testcontainers|testing|testkit|threads|time|users|why)\\.md");

  /** Text, path and heading of a link that is not a URL. */
  private static final Pattern LINK = Pattern.compile("\\[([^\\]]*)\\]\\(([^)#:]*)(#[^)]*)?\\)");

  private final Path root;

  /** The place in the package of each shipped file and folder. */
  private final Map<Path, Path> shipped = new HashMap<>();

  private final Set<String> dead = new TreeSet<>();

  private ShippedDocs(Path root) {
    this.root = root;
  }

  public static void main(String[] args) throws IOException {
    ShippedDocs docs = new ShippedDocs(Path.of(args[0]).toAbsolutePath().normalize());
    docs.copyTo(Path.of(args[1]).toAbsolutePath().normalize());
    docs.dead.forEach(System.err::println);
    System.exit(docs.dead.isEmpty() ? 0 : 1);
  }

  private void copyTo(Path out) throws IOException {
    Path docs = root.resolve("docs");
    try (Stream<Path> files = Files.walk(docs)) {
      files.forEach(file -> shipped.put(file, out.resolve(docs.relativize(file))));
    }
    shipped.put(root.resolve("README.md"), out.resolve("overview.md"));
    for (String page : List.of("CHANGELOG.md", "SECURITY.md")) {
      shipped.put(root.resolve(page), out.resolve("release").resolve(page));
    }
    for (Path file : shipped.keySet()) {
      if (Files.isRegularFile(file)) {
        copy(file, shipped.get(file));
      }
      if (ALSO_AT_TOP.matcher(file.getFileName().toString()).matches()) {
        copy(file, out.resolve(file.getFileName()));
      } else if (file.endsWith("java-client.md")) {
        copy(file, out.resolve("client.md"));
      }
    }
  }

  private void copy(Path file, Path copy) throws IOException {
    Files.createDirectories(copy.getParent());
    if (!file.toString().endsWith(".md")) {
      Files.write(copy, Files.readAllBytes(file));
      return;
    }
    StringBuilder text = new StringBuilder();
    Matcher link = LINK.matcher(Files.readString(file));
    while (link.find()) {
      link.appendReplacement(text, Matcher.quoteReplacement(adjust(link, file, copy)));
    }
    Files.writeString(copy, link.appendTail(text));
  }

  /** Returns a link of a page as it must read in the page's copy. */
  private String adjust(MatchResult link, Path page, Path copy) throws IOException {
    boolean isWithinPage = link.group(2).isEmpty();
    Path target = isWithinPage ? page : page.resolveSibling(link.group(2)).normalize();
    String heading = link.group(3) == null ? "" : link.group(3);
    if (!Files.exists(target) || !(heading.isEmpty() || headings(target).contains(heading))) {
      dead.add(root.relativize(page) + ": dead link to " + link.group(2) + heading);
    }
    if (!shipped.containsKey(target)) {
      return link.group(1) + " (`" + root.relativize(target) + "` in the sources)";
    }
    String path = isWithinPage ? "" : copy.getParent().relativize(shipped.get(target)).toString();
    return "[" + link.group(1) + "](" + path + heading + ")";
  }

  /** Returns the anchors of a page's headings, as GitHub makes them. */
  private static List<String> headings(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceAll("^#+ |[^\\w -]", "").replace(' ', '-'))
        .map(anchor -> "#" + anchor.toLowerCase(Locale.ROOT))
        .toList();
  }
}
