package io.leasehold.bench.report;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Records the conditions of a benchmark run: server, version, cluster size and JDK.
 *
 * @param at when it finished
 * @param target the program's name or address
 * @param version as the server reports it
 * @param members member count
 * @param access authentication required of clients; empty for none
 * @param jdk the members' JDK version; empty if none or unknown
 * @param start what the members had run before
 * @param round the repetition, counted from 1
 */
public record MeasurementSetup(
    Instant at,
    String target,
    String version,
    int members,
    String access,
    String jdk,
    Start start,
    int round) {

  /** What members had done before. */
  public enum Start {
    /** The members had just started, so their code is not JIT-compiled yet. */
    COLD,
    /** They had worked on other scenarios. */
    WARM,
    /** The members are external. */
    UNKNOWN;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns them as the fields with which a result begins. */
  Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("at", at.truncatedTo(ChronoUnit.SECONDS).toString());
    fields.put("target", target);
    fields.put("version", version);
    fields.put("members", members);
    if (!access.isEmpty()) {
      fields.put("access", access);
    }
    if (!jdk.isEmpty()) {
      fields.put("jdk", jdk);
    }
    fields.put("start", start.toString());
    fields.put("processors", Runtime.getRuntime().availableProcessors());
    fields.put("round", round);
    return fields;
  }

  /** Summarizes the conditions, other than the load, that affect a result. */
  String inWords() {
    StringJoiner words = new StringJoiner(", ");
    words.add(members == 1 ? "1 member" : members + " members");
    if (!access.isEmpty()) {
      words.add(access);
    }
    if (!jdk.isEmpty()) {
      words.add("JDK " + jdk);
    }
    if (start != Start.UNKNOWN) {
      words.add(start.toString());
    }
    return words.toString();
  }
}
