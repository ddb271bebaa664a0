package io.leasehold.deploy;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Provides the packages built by {@code make dist}, and their installation page. */
final class Packages {
  static final String VERSION = version();
  static final String ARCHITECTURE =
      System.getProperty("os.arch").equals("aarch64") ? "arm64" : "amd64";

  static final Path DIRECTORY = SourceTree.path("dist/target");

  private Packages() {}

  private static String version() {
    Matcher matcher =
        Pattern.compile("<artifactId>leasehold</artifactId>\\s*<version>([^<]+)<")
            .matcher(SourceTree.text("pom.xml"));
    if (!matcher.find()) {
      throw new AssertionError("pom.xml has no version");
    }
    return matcher.group(1);
  }

  static Path debian() {
    return DIRECTORY.resolve("leasehold_" + VERSION + "_" + ARCHITECTURE + ".deb");
  }

  /** Returns the archive for a Linux of this architecture, or that for "all" platforms. */
  static Path archive(String architecture) {
    String platform = architecture.equals("all") ? "" : "-linux-" + architecture;
    return DIRECTORY.resolve("leasehold-" + VERSION + platform + ".tar.gz");
  }

  static Path image() {
    return DIRECTORY.resolve("leasehold-image-" + VERSION + ".tar.gz");
  }

  /** Skips the test, and says why, unless the package is there. */
  static void assume(Path file) {
    assumeTrue(Files.exists(file), "no " + file + "; build it with make dist");
  }

  /**
   * Returns the lines of the code in deployment.md, backup.md or compose.md that contains a text.
   */
  static List<String> code(String text) {
    String pages =
        Stream.of("deployment", "backup", "compose")
            .map(page -> SourceTree.text("docs/run/" + page + ".md"))
            .collect(Collectors.joining("\n"));
    // Such code has no empty lines.
    for (String part : pages.split("\n\n", -1)) {
      boolean isCode = part.startsWith("    ") || part.startsWith("```");
      if (isCode && part.contains(text)) {
        return part.lines().filter(line -> !line.startsWith("```")).map(String::strip).toList();
      }
    }
    throw new AssertionError("the pages have no code with " + text);
  }

  /**
   * Makes a newer version of the Debian package, with the same programs. Their jars have other
   * names, as those of a release do, so that an upgrade removes the former ones.
   */
  static Path newer(Path directory, String version) throws IOException {
    Path tree = directory.resolve("package-" + version);
    HostPrograms.run("dpkg-deb", "-R", debian().toString(), tree.toString());
    Path control = tree.resolve("DEBIAN/control");
    Files.writeString(
        control, Files.readString(control).replace("Version: " + VERSION, "Version: " + version));
    Path home = tree.resolve("usr/lib/leasehold");
    Path classPath = home.resolve("cli/class-path");
    Files.writeString(
        classPath, Files.readString(classPath).replace(VERSION + ".jar", version + ".jar"));
    List<Path> jars;
    try (Stream<Path> files = Files.walk(home)) {
      jars = files.filter(file -> file.toString().endsWith("-" + VERSION + ".jar")).toList();
    }
    for (Path jar : jars) {
      String name = jar.getFileName().toString().replace(VERSION + ".jar", version + ".jar");
      Files.move(jar, jar.resolveSibling(name));
    }
    // What it says of its files is no longer true.
    Files.deleteIfExists(tree.resolve("DEBIAN/md5sums"));
    Path file = directory.resolve("leasehold_" + version + "_" + ARCHITECTURE + ".deb");
    HostPrograms.run("dpkg-deb", "-Zgzip", "-z1", "-b", tree.toString(), file.toString());
    return file;
  }
}
