package io.leasehold.bench.scenario;

import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.report.ScenarioResult;
import java.util.List;

/** Measures lease grants, which go through the log, and lease queries. */
final class LeaseScenarios {
  private static final int CONNECTIONS = 16;
  private static final int IN_FLIGHT = 256;
  private static final int LEASES = 10_000;
  private static final int LISTS_IN_FLIGHT = 4;

  /** Granted leases outlive the run. */
  private static final long TTL_SECONDS = 3600;

  private LeaseScenarios() {}

  static List<Scenario> grants() {
    return List.of(grants(1), grants(64), grants(256));
  }

  private static Scenario grants(int inFlight) {
    return Scenario.any(
        "grant-" + inFlight,
        "grants at the leader, " + inFlight + " in flight",
        bench -> {
          var links = bench.links(Route.LEADER, Math.min(inFlight, CONNECTIONS));
          return bench.measure(Bench.grantLanes(links, inFlight, TTL_SECONDS));
        });
  }

  static List<Scenario> queries() {
    return List.of(
        Scenario.any(
            "time-to-live",
            "time to live at the leader, " + IN_FLIGHT + " in flight",
            LeaseScenarios::timeToLive),
        Scenario.fresh(
            "list",
            "lists of all leases at the leader, " + LISTS_IN_FLIGHT + " in flight",
            LeaseScenarios::list));
  }

  private static ScenarioResult timeToLive(Bench bench) throws InterruptedException {
    LeaseRange leases = bench.grant(bench.leases(LEASES));
    return bench.measure(
        bench.calls(
            Route.LEADER,
            CONNECTIONS,
            IN_FLIGHT,
            EtcdMethods.TIME_TO_LIVE,
            i ->
                LeaseTimeToLiveRequest.newBuilder()
                    .setID(leases.id((int) (i % leases.count())))
                    .build()
                    .toByteArray()));
  }

  /** On a cluster of its own, since it depends on how many leases there are. */
  private static ScenarioResult list(Bench bench) throws InterruptedException {
    bench.grant(bench.leases(LEASES));
    byte[] request = LeaseLeasesRequest.getDefaultInstance().toByteArray();
    return bench.measure(
        bench.calls(
            Route.LEADER, LISTS_IN_FLIGHT, LISTS_IN_FLIGHT, EtcdMethods.LEASES, any -> request));
  }
}
