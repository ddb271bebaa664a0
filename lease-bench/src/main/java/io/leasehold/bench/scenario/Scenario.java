package io.leasehold.bench.scenario;

import io.leasehold.bench.report.ScenarioResult;
import java.util.List;

/**
 * Defines one benchmark scenario.
 *
 * @param name as it is given on the command line
 * @param what it measures, in one line
 * @param isOursAlone whether it needs features that etcd lacks
 * @param flags further flags of members that are started for it
 */
public record Scenario(
    String name, String what, Needs needs, boolean isOursAlone, List<String> flags, Body body) {
  public Scenario {
    flags = List.copyOf(flags);
  }

  /** What it asks of the cluster. */
  public enum Needs {
    /** Any cluster, even one that other scenarios have used. */
    ANY,
    /** A fresh cluster of our own processes, which the scenario may stop. */
    FRESH
  }

  /** Does it. */
  @FunctionalInterface
  public interface Body {
    ScenarioResult run(Bench bench) throws Exception;
  }

  static Scenario any(String name, String what, Body body) {
    return new Scenario(name, what, Needs.ANY, false, List.of(), body);
  }

  static Scenario oursAlone(String name, String what, Body body) {
    return new Scenario(name, what, Needs.ANY, true, List.of(), body);
  }

  static Scenario fresh(String name, String what, Body body) {
    return new Scenario(name, what, Needs.FRESH, false, List.of(), body);
  }

  /** Returns the same on members with further flags. */
  Scenario with(List<String> furtherFlags) {
    return new Scenario(name, what, needs, isOursAlone, furtherFlags, body);
  }
}
