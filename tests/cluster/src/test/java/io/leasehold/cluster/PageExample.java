package io.leasehold.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds a command from a page of the docs, and what the page says that it prints. */
record PageExample(String command, String output) {
  /** Returns the commands of the code blocks whose first command begins with the prefix. */
  static List<PageExample> read(Path page, String prefix) throws IOException {
    List<PageExample> examples = new ArrayList<>();
    Matcher blocks =
        Pattern.compile("(?s)```\n(\\$ " + prefix + ".*?)```").matcher(Files.readString(page));
    while (blocks.find()) {
      for (String example : blocks.group(1).split("(?m)^\\$ ", -1)) {
        if (!example.isBlank()) {
          int end = endOfCommand(example);
          examples.add(new PageExample(example.substring(0, end), example.substring(end)));
        }
      }
    }
    return examples;
  }

  /** Returns the end of the first line that is not within quotes. */
  private static int endOfCommand(String example) {
    boolean isQuoted = false;
    for (int i = 0; i < example.length(); i++) {
      isQuoted ^= example.charAt(i) == '\'';
      if (!isQuoted && example.charAt(i) == '\n') {
        return i;
      }
    }
    return example.length();
  }
}
