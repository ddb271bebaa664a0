package io.leasehold.jepsen.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.leasehold.jepsen.check.RunParameters;
import io.leasehold.jepsen.check.Verdicts;
import io.leasehold.jepsen.trace.Json;
import io.leasehold.jepsen.trace.Trace;
import io.leasehold.jepsen.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the plan, trace and verdict that a finished fault run left in its directory. Public for the
 * templates.
 *
 * @param name of the directory
 * @param plan empty if there is none
 * @param verdicts null if it was not judged
 * @param parameters those by which it was judged, as far as the plan says
 * @param reproduction how to run it again; empty if not recorded
 */
public record StoredRun(
    String name,
    Map<?, ?> plan,
    Trace trace,
    @Nullable Verdicts verdicts,
    RunParameters parameters,
    List<NodeLog> logs,
    String reproduction) {
  /** The run's directory, the cluster's within it, and that of a member. */
  private static final int LOG_DEPTH_MAX = 4;

  private static final int LOGS_MAX = 64;

  /**
   * Reads a run; only its trace must be there.
   *
   * @throws IOException if a file is damaged or cannot be read
   */
  static StoredRun read(Path directory) throws IOException {
    Path reproduction = directory.resolve("repro.sh");
    Map<?, ?> plan = json(directory.resolve("plan.json"), Map.class);
    Object parameters = plan == null ? null : plan.get("parameters");
    return new StoredRun(
        String.valueOf(directory.toRealPath().getFileName()),
        plan == null ? Map.of() : plan,
        TraceReader.read(directory.resolve("history.jsonl")),
        json(directory.resolve("verdict.json"), Verdicts.class),
        parameters == null
            ? RunParameters.defaults()
            : Json.read(Json.write(parameters), RunParameters.class),
        logs(directory),
        Files.exists(reproduction)
            ? Files.readString(reproduction).replaceFirst("^#!.*\\R", "").strip()
            : "");
  }

  private static <T> @Nullable T json(Path file, Class<T> type) throws IOException {
    try {
      return Files.exists(file) ? Json.read(Files.readString(file), type) : null;
    } catch (JsonProcessingException e) {
      throw new IOException(file + " is damaged: " + e.getOriginalMessage(), e);
    }
  }

  private static List<NodeLog> logs(Path directory) throws IOException {
    List<NodeLog> logs = new ArrayList<>();
    try (Stream<Path> found =
        Files.find(
            directory,
            LOG_DEPTH_MAX,
            (path, file) -> file.isRegularFile() && path.toString().endsWith(".log"))) {
      for (Path file : found.sorted().limit(LOGS_MAX).toList()) {
        logs.add(NodeLog.read(directory, file));
      }
    }
    return logs;
  }
}
