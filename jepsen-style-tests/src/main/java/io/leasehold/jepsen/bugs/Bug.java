package io.leasehold.jepsen.bugs;

import io.leasehold.jepsen.check.Property;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Describes a bug to inject into the product as a patch, and the fault run whose checkers must
 * detect it.
 *
 * @param what the defect, in one sentence
 * @param breaks the guarantee that it violates
 * @param seconds duration of the workload and faults
 * @param checkpointSeconds how long a lease goes unrenewed before it is checkpointed
 * @param snapshotEntries log entries between snapshots
 * @param members cluster size
 * @param caughtBy properties of which at least one must be violated
 */
public record Bug(
    String name,
    String what,
    String breaks,
    String workload,
    String faults,
    int seconds,
    long seed,
    int checkpointSeconds,
    int snapshotEntries,
    int members,
    List<Property> caughtBy,
    Patch patch) {
  static final String SUFFIX = ".patch";
  private static final int CHECKPOINT_SECONDS = 5;
  private static final int SNAPSHOT_ENTRIES = 2000;
  private static final int MEMBERS = 3;

  public Bug {
    caughtBy = List.copyOf(caughtBy);
  }

  /** Whether life-cycle runs hunt it, from the seed on and for at most its seconds. */
  public boolean needsLifeCycles() {
    return workload.equals("life-cycle");
  }

  /** Parses a bug: key-value lines, an empty line, and a diff. */
  static Bug read(Path file) throws IOException {
    String name = file.getFileName().toString();
    List<String> lines = Files.readAllLines(file);
    try {
      return parse(name.substring(0, name.length() - SUFFIX.length()), lines);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  static Bug parse(String name, List<String> lines) {
    int headLines = Math.max(0, lines.indexOf(""));
    Map<String, String> head = new HashMap<>();
    for (String line : lines.subList(0, headLines)) {
      int colon = line.indexOf(": ");
      if (colon < 0) {
        throw new IllegalArgumentException("\"" + line + "\" says nothing");
      }
      head.put(line.substring(0, colon), line.substring(colon + 2).strip());
    }
    return new Bug(
        name,
        required(head, "what"),
        required(head, "breaks"),
        required(head, "workload"),
        required(head, "faults"),
        Integer.parseInt(required(head, "seconds")),
        Long.parseLong(required(head, "seed")),
        number(head, "checkpoint seconds", CHECKPOINT_SECONDS),
        number(head, "snapshot entries", SNAPSHOT_ENTRIES),
        number(head, "members", MEMBERS),
        Stream.of(required(head, "caught by").split(", ", -1)).map(Property::titled).toList(),
        Patch.parse(lines.subList(headLines + 1, lines.size())));
  }

  private static int number(Map<String, String> head, String word, int otherwise) {
    return Integer.parseInt(head.getOrDefault(word, Integer.toString(otherwise)));
  }

  private static String required(Map<String, String> head, String word) {
    String value = head.get(word);
    if (value == null) {
      throw new IllegalArgumentException("no line \"" + word + ":\"");
    }
    return value;
  }
}
