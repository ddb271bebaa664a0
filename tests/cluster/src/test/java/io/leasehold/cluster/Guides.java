package io.leasehold.cluster;

import io.leasehold.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds an example program in the guides, and the output that is shown for it. */
final class Guides {
  static final Path EXAMPLES = Distribution.ROOT.resolve("clients/examples");
  static final Path JAVA = EXAMPLES.resolve("java/src/main/java/io/leasehold/examples");

  private Guides() {}

  /** Returns a guide's text from its link to a program onwards. */
  static String from(Path program) throws IOException {
    String link = "](../../" + Distribution.ROOT.relativize(program) + ")):\n";
    for (String folder : List.of("docs/start", "docs/use")) {
      for (Path page : files(Distribution.ROOT.resolve(folder), ".md")) {
        String text = Files.readString(page);
        if (text.contains(link)) {
          return text.substring(text.indexOf(link));
        }
      }
    }
    throw new AssertionError("no guide shows " + program);
  }

  /** Returns the first code block of a language in a text; for "", that of any language. */
  static String block(String text, String language) {
    int begin = text.indexOf('\n', text.indexOf("```" + language)) + 1;
    return text.substring(begin, text.indexOf("```", begin));
  }

  static List<Path> files(Path folder, String extension) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(extension)).sorted().toList();
    }
  }
}
