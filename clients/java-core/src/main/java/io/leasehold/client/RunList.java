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
   * Holds the further fields of a scheduled run, with times in seconds since 1970.
   *
   * @param since the earliest scheduled time that its job has recorded in this list
   */
  record Scheduled(String job, long time, long since) {
    /** Returns whether this is certainly the run of another job, despite an equal name. */
    boolean isOfAnotherJobThan(Origin run) {
      return !job.equals(run.job()) && !job.endsWith("?");
    }
  }

  /**
   * Holds the line of one run.
   *
   * @param scheduled null unless its name has come from a schedule
   * @param isBare whether it has no further field, so that only the list records its run
   */
  record Line(String text, RecordedRun run, @Nullable Scheduled scheduled, boolean isBare) {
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
            fields.length < 6
                ? null
                : new Scheduled(fields[3], Long.parseLong(fields[4]), Long.parseLong(fields[5])),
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

  Optional<RecordedRun> find(String name, Optional<Origin> origin) {
    return lines.stream()
        .filter(line -> line.run.name().equals(name))
        .filter(
            line ->
                line.scheduled == null
                    || origin.filter(line.scheduled::isOfAnotherJobThan).isEmpty())
        .map(Line::run)
        .findFirst();
  }

  private Stream<Scheduled> runsOf(String job) {
    return lines.stream()
        .flatMap(line -> Stream.ofNullable(line.scheduled))
        .filter(run -> run.job().equals(job));
  }

  /** Returns whether a run lies in the time from which its job's lines have been pruned. */
  boolean mayHavePruned(Origin run) {
    return runsOf(run.job()).anyMatch(other -> other.since() <= run.epochSecond())
        && runsOf(run.job()).allMatch(other -> other.time() > run.epochSecond());
  }

  /** Returns the line that records a scheduled run in this list. */
  Line lineOf(RecordedRun run, Origin origin) {
    long time = origin.epochSecond();
    long since = runsOf(origin.job()).mapToLong(Scheduled::since).reduce(time, Math::min);
    return Line.of(run, origin.job(), Long.toString(time), Long.toString(since));
  }

  /** Returns the list with a new line, and without the lines that it no longer keeps. */
  RunList with(Line newest) {
    List<Line> kept = new ArrayList<>();
    Map<String, Integer> runsOfJob = new HashMap<>();
    for (Line line : Stream.concat(Stream.of(newest), lines.stream()).toList()) {
      boolean isRecentOfJob =
          line.scheduled != null
              && runsOfJob.merge(line.scheduled.job(), 1, Integer::sum) <= RUNS_MAX;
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
