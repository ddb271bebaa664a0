package io.leasehold.jepsen.bugs;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses the unified diff of a planted bug, and applies it to the product's sources. Hunks are
 * located by their text, which must occur exactly once, so shifted line numbers do not matter.
 */
record Patch(List<FileChange> files) {
  private static final String OLD_FILE = "--- ";
  private static final String NEW_FILE = "+++ ";
  private static final String HUNK = "@@ ";

  Patch {
    files = List.copyOf(files);
  }

  /** The hunks of one file, whose path is relative to the repository root. */
  record FileChange(String file, List<Hunk> hunks) {
    FileChange {
      hunks = List.copyOf(hunks);
    }

    /**
     * Returns the changed source.
     *
     * @throws StaleBugException if a hunk does not match exactly once
     */
    String applyTo(String source) {
      String changed = source;
      for (Hunk hunk : hunks) {
        int at = changed.indexOf(hunk.before());
        if (at < 0) {
          throw new StaleBugException(file + " does not contain\n" + hunk.before());
        }
        if (changed.indexOf(hunk.before(), at + 1) >= 0) {
          throw new StaleBugException(file + " contains more than once\n" + hunk.before());
        }
        changed =
            changed.substring(0, at)
                + hunk.after()
                + changed.substring(at + hunk.before().length());
      }
      return changed;
    }
  }

  /** Whole lines, before and after. */
  record Hunk(String before, String after) {}

  /**
   * Parses a diff.
   *
   * @throws IllegalArgumentException naming the invalid line
   */
  static Patch parse(List<String> lines) {
    List<FileChange> files = new ArrayList<>();
    for (int i = 0; i < lines.size(); ) {
      String old = lines.get(i);
      boolean isFile =
          old.startsWith(OLD_FILE) && i + 1 < lines.size() && lines.get(i + 1).startsWith(NEW_FILE);
      if (!isFile) {
        throw new IllegalArgumentException("no change of a file begins with \"" + old + "\"");
      }
      int end = i + 2;
      while (end < lines.size() && !lines.get(end).startsWith(OLD_FILE)) {
        end++;
      }
      files.add(
          new FileChange(
              old.substring(OLD_FILE.length()).strip(), hunks(lines.subList(i + 2, end))));
      i = end;
    }
    return new Patch(files);
  }

  private static List<Hunk> hunks(List<String> lines) {
    List<Hunk> hunks = new ArrayList<>();
    StringBuilder before = new StringBuilder();
    StringBuilder after = new StringBuilder();
    for (String line : lines) {
      if (line.startsWith(HUNK)) {
        addTo(hunks, before, after);
        continue;
      }
      // Editors strip the space that marks an empty context line.
      char kind = line.isEmpty() ? ' ' : line.charAt(0);
      String text = line.isEmpty() ? "\n" : line.substring(1) + "\n";
      switch (kind) {
        case ' ' -> {
          before.append(text);
          after.append(text);
        }
        case '-' -> before.append(text);
        case '+' -> after.append(text);
        default -> throw new IllegalArgumentException("no line of a change: \"" + line + "\"");
      }
    }
    addTo(hunks, before, after);
    return hunks;
  }

  private static void addTo(List<Hunk> hunks, StringBuilder before, StringBuilder after) {
    if (!before.isEmpty()) {
      hunks.add(new Hunk(before.toString(), after.toString()));
    }
    before.setLength(0);
    after.setLength(0);
  }
}
