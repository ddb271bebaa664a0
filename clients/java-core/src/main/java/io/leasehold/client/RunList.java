package io.leasehold.client;

import io.leasehold.client.ScheduledNames.Origin;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and prunes the list of a lock's recent runs; docs/reference/lock-protocol.md has the
 * format. Immutable.
 */
record RunList(List<Line> lines) {
  /** The list keeps this many runs, and as many of each scheduled job. */
  static final int RUNS_MAX = 64;

  /**
   * Holds the line of one run.
   *
   * @param origin null unless its name has come from a schedule
   * @param isBare whether it has no further field, so that only the list records its run
   */
  record Line(String text, RecordedRun run, @Nullable Origin origin, boolean isBare) {
    static Line of(RecordedRun run, String... further) {
      return parse(
          Stream.concat(Stream.of(run.name(), run.time().toString(), run.by()), Stream.of(further))
              .collect(Collectors.joining("\t")));
    }

    static Line parse(String text) {
      String[] fields = text.split("\t", -1);
      try {
        return new Line(
            text,
            new RecordedRun(fields[0], Instant.parse(fields[1]), fields[2]),
            fields.length < 5 ? null : new Origin(fields[3], Long.parseLong(fields[4])),
            fields.length == 3);
      } catch (IndexOutOfBoundsException | DateTimeParseException | NumberFormatException e) {
        throw new RefusedException("FAILED_PRECONDITION", "its value is no list of runs", e);
      }
    }
  }

  static RunList parse(String text) {
    return new RunList(text.lines().map(Line::parse).toList());
  }

  String text() {
    return lines.stream().map(Line::text).collect(Collectors.joining("\n"));
  }

  Optional<RecordedRun> find(String name) {
    return lines.stream().map(Line::run).filter(run -> run.name().equals(name)).findFirst();
  }

  /** Returns whether a scheduled run is so old that its line may have been pruned. */
  boolean mayHavePruned(Origin run) {
    List<Origin> ofJob =
        lines.stream()
            .flatMap(line -> Stream.ofNullable(line.origin))
            .filter(other -> other.job().equals(run.job()))
            .toList();
    return ofJob.size() >= RUNS_MAX
        && ofJob.stream().allMatch(other -> other.epochSecond() > run.epochSecond());
  }

  /** Returns the list with a new line, and without the lines that it no longer keeps. */
  RunList with(Line newest) {
    List<Line> kept = new ArrayList<>();
    Map<String, Integer> runsOfJob = new HashMap<>();
    for (Line line : Stream.concat(Stream.of(newest), lines.stream()).toList()) {
      boolean isRecentOfJob =
          line.origin != null && runsOfJob.merge(line.origin.job(), 1, Integer::sum) <= RUNS_MAX;
      if (kept.size() < RUNS_MAX || isRecentOfJob) {
        kept.add(line);
      }
    }
    return new RunList(kept);
  }

  /** Returns the lines that a new line pushes out, and that are recorded nowhere else. */
  Stream<Line> toArchive() {
    return lines.stream().skip(RUNS_MAX - 1).filter(Line::isBare);
  }
}
