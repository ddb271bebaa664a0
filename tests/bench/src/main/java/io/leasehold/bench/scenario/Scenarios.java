package io.leasehold.bench.scenario;

import io.leasehold.bench.cluster.BenchException;
import java.util.List;
import java.util.stream.Stream;

/** Lists all benchmark scenarios. */
public final class Scenarios {
  private static final List<Scenario> ALL =
      Stream.of(
              LeaseScenarios.grants(),
              RenewalScenarios.all(),
              LeaseScenarios.queries(),
              RevokeScenarios.all(),
              LockScenarios.all(),
              KeyScenarios.all(),
              GatewayScenarios.all(),
              WatchScenarios.all(),
              ManyKeysScenarios.all(),
              WideRangeScenarios.all(),
              ExpiryScenarios.all(),
              FailoverScenarios.all(),
              SizeScenarios.all(),
              CostScenarios.all(),
              LargeScenario.all(),
              SteadyScenario.all())
          .flatMap(List::stream)
          .toList();

  private Scenarios() {}

  public static List<Scenario> all() {
    return ALL;
  }

  /** Returns the names of the short scenarios that can run in sequence on any cluster. */
  public static List<String> simple() {
    return ALL.stream().filter(scenario -> !scenario.isFresh()).map(Scenario::name).toList();
  }

  /** Returns the one of a name. */
  public static Scenario named(String name) {
    return ALL.stream()
        .filter(scenario -> scenario.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new BenchException("no scenario " + name + "; see bench list"));
  }
}
