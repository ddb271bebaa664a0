import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Collects the licences of the libraries in a package. Fails if a library is missing from the bill
 * of materials or has no licence text. Run from source.
 *
 * <p>Arguments: the directory with the libraries, the bill of materials (CycloneDX, XML), the
 * directory with texts that are not in the jars, the directory to write to.
 */
public final class Licenses {
  /** Matches the usual names of licence and notice files, but not classes about licences. */
  private static final Pattern TEXT =
      Pattern.compile(
          "(META-INF/(.*/)?)?[^/]*(licen[cs]e|notice|al2|lgpl)[^/]*", Pattern.CASE_INSENSITIVE);

  /** Licences whose text is the same as this project's, or that have no text to redistribute. */
  private static final Pattern KNOWN =
      Pattern.compile("(?s).*(Apache|CC0|Public Domain|public domain).*");

  private Licenses() {}

  public static void main(String[] args) throws Exception {
    Map<String, String> licenses = licenses(Path.of(args[1]));
    Path texts = Path.of(args[2]);
    Path out = Files.createDirectories(Path.of(args[3]));
    List<String> lines = new ArrayList<>();
    for (Path jar : jars(Path.of(args[0]))) {
      String name = jar.getFileName().toString().replaceFirst("\\.jar$", "");
      String license = licenses.get(name);
      if (license == null) {
        fail(name + ": not in the bill of materials, or without a licence there");
      }
      Path target = out.resolve(name);
      int copied = copyFromJar(jar, target) + copyFrom(texts, name, target);
      if (copied == 0 && !KNOWN.matcher(license).matches()) {
        fail(name + ": the text of its licence (" + license + ") is missing; add it to " + texts);
      }
      lines.add(name + ": " + license);
    }
    lines.add("");
    lines.add(
        "Texts and notices are in the directories beside this file; that of Apache-2.0 is"
            + " Leasehold's own, too.");
    Files.write(out.resolve("README.txt"), lines, StandardCharsets.UTF_8);
  }

  private static void fail(String why) {
    System.err.println("licenses: " + why);
    System.exit(1);
  }

  private static List<Path> jars(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  /** Returns the licences of all components by NAME-VERSION. */
  private static Map<String, String> licenses(Path bom) throws Exception {
    Map<String, String> found = new TreeMap<>();
    NodeList components =
        DocumentBuilderFactory.newInstance()
            .newDocumentBuilder()
            .parse(bom.toFile())
            .getElementsByTagName("component");
    for (int i = 0; i < components.getLength(); i++) {
      Element component = (Element) components.item(i);
      List<String> names = new ArrayList<>();
      for (String tag : List.of("expression", "id", "name")) {
        for (Element license : children(component, "licenses")) {
          NodeList values = license.getElementsByTagName(tag);
          for (int j = 0; j < values.getLength(); j++) {
            names.add(values.item(j).getTextContent().strip());
          }
        }
      }
      if (!names.isEmpty()) {
        found.put(
            text(component, "name") + "-" + text(component, "version"), String.join(" or ", names));
      }
    }
    return found;
  }

  private static List<Element> children(Element parent, String tag) {
    List<Element> found = new ArrayList<>();
    for (var node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element element && element.getTagName().equals(tag)) {
        found.add(element);
      }
    }
    return found;
  }

  private static String text(Element parent, String tag) {
    return children(parent, tag).stream()
        .map(Element::getTextContent)
        .collect(Collectors.joining());
  }

  private static int copyFromJar(Path jar, Path target) throws IOException {
    int copied = 0;
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : zip.stream().toList()) {
        String name = entry.getName();
        if (!entry.isDirectory() && !name.endsWith(".class") && TEXT.matcher(name).matches()) {
          Files.createDirectories(target);
          Files.write(
              target.resolve(name.substring(name.lastIndexOf('/') + 1)),
              zip.getInputStream(entry).readAllBytes());
          copied++;
        }
      }
    }
    return copied;
  }

  /** Copies the licence text whose name is a prefix of the library's, such as protobuf.txt. */
  private static int copyFrom(Path texts, String name, Path target) throws IOException {
    try (Stream<Path> files = Files.list(texts)) {
      return files
          .filter(file -> name.startsWith(file.getFileName().toString().replace(".txt", "") + "-"))
          .mapToInt(file -> copy(file, target))
          .sum();
    }
  }

  private static int copy(Path file, Path target) {
    try {
      Files.createDirectories(target);
      Files.copy(file, target.resolve("LICENSE.txt"));
      return 1;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
