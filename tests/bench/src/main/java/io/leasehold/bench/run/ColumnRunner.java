package io.leasehold.bench.run;

import io.leasehold.bench.report.Measurement;
import io.leasehold.bench.scenario.Scenario;

/** Measures one column of a published table, in turn with the other columns. */
interface ColumnRunner extends AutoCloseable {
  /** Returns whether the system has the calls that a scenario makes. */
  boolean supports(Scenario scenario);

  /** Runs a supported scenario, and throws if it fails. Starts members if there are none. */
  Measurement measure(Scenario scenario, int round) throws InterruptedException;

  /** Describes the file system of the members that were started last. */
  String disk();

  /** Stops the members' processes, so that they take no CPU time from another cluster. */
  void pause();

  /** Continues the members, and waits until they serve. */
  void resume();

  @Override
  void close();
}
