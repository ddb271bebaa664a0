package io.leasehold.bench.scenario;

import io.leasehold.bench.report.ScenarioResult;
import java.util.List;

/**
 * Defines one benchmark scenario.
 *
 * @param name as it is given on the command line
 * @param what it measures, in one line
 * @param isFresh whether it needs new members of our own, which it may stop
 * @param isLeaseholdOnly whether it needs features that etcd lacks
 * @param flags further flags of members that are started for it
 */
public record Scenario(
    String name,
    String what,
    boolean isFresh,
    boolean isLeaseholdOnly,
    List<String> flags,
    Body body) {
  public Scenario {
    flags = List.copyOf(flags);
  }

  /** Runs the scenario. */
  @FunctionalInterface
  public interface Body {
    ScenarioResult run(Bench bench) throws Exception;
  }

  static Scenario any(String name, String what, Body body) {
    return new Scenario(name, what, false, false, List.of(), body);
  }

  public static Scenario leaseholdOnly(String name, String what, Body body) {
    return new Scenario(name, what, false, true, List.of(), body);
  }

  static Scenario fresh(String name, String what, Body body) {
    return new Scenario(name, what, true, false, List.of(), body);
  }

  /** Returns the same on members with further flags. */
  Scenario with(List<String> furtherFlags) {
    return new Scenario(name, what, isFresh, isLeaseholdOnly, furtherFlags, body);
  }
}
