package io.leasehold.bench.report;

/** Pairs the result of one scenario run with its setup. */
public record Measurement(MeasurementSetup setup, ScenarioResult result) {
  public String scenario() {
    return result.scenario();
  }

  /** Returns it as one line of JSON. */
  public String json() {
    return result.json(setup.fields());
  }
}
