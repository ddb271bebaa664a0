package io.leasehold.conformance;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Reads and writes the file to which a shop's instances and their fault run append events. The
 * order of its lines is the order in time, so no clocks are compared. One thread.
 */
final class DeployJournal {
  /** Lists the events. The instances write those up to {@link #TRAPPED}, and the run the rest. */
  enum Kind {
    READY,
    /** A step has begun or ended. Names a lock and its token. */
    WORKED,
    /** Names a job and its run. */
    BEGAN,
    /** Names the work, and for a job its run. */
    FINISHED,
    /** The named work has removed its trap file, and waits for an instruction on standard input. */
    TRAPPED,
    /** Names a fault. */
    INJECTED,
    /** No stop can reach the current run of the named job. */
    SPARED,
    EXITED,
    /** The faults have ended. */
    HEALED,
    /** The run has ended its wait for exits and for new work. */
    WAITED,
    /** The cluster has a record of the named job and run, by this instance. */
    RECORDED,
    /** The database has a payment for the named job and run. */
    PAID,
    /** A round has ended. Names the balance, and the number of deposits that have committed. */
    COUNTED
  }

  /** Is one line. Parts that the line lacks are empty. */
  record Event(String instance, Kind kind, String subject, String detail) {
    static Event parse(String line) {
      String[] words = Arrays.copyOf(line.split(" ", 4), 4);
      Arrays.setAll(words, i -> words[i] == null ? "" : words[i]);
      return new Event(
          words[0], Kind.valueOf(words[1].toUpperCase(Locale.ROOT)), words[2], words[3]);
    }
  }

  private final Path file;
  private final List<Event> events = new ArrayList<>();
  private long bytesRead;

  DeployJournal(Path file) throws IOException {
    this.file = Files.createFile(file);
  }

  void note(String instance, Kind kind, String... words) throws IOException {
    String line = String.join(" ", instance, kind.name(), String.join(" ", words));
    Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
  }

  /** Returns all events so far. */
  List<Event> events() throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(bytesRead);
      String added = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      String whole = added.substring(0, added.lastIndexOf('\n') + 1);
      whole.lines().map(Event::parse).forEach(events::add);
      bytesRead += whole.length();
    }
    return List.copyOf(events);
  }

  /** Returns the events of one kind, from a position on. */
  Stream<Event> since(int position, Kind kind) throws IOException {
    return events().stream().skip(position).filter(event -> event.kind() == kind);
  }
}
