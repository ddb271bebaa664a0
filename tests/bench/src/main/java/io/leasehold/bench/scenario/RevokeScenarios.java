package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.etcd.Tickets;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.ReconnectingLink;
import java.time.Duration;
import java.util.List;

/** Measures revokes of leases prepared in advance with their keys. */
final class RevokeScenarios {
  private static final ByteString PREFIX = ByteString.copyFromUtf8("attached/");
  private static final int CONNECTIONS = 16;

  /** Time limit for preparation; a slow target uses the leases prepared by then. */
  private static final Duration PREPARE_MAX = Duration.ofSeconds(20);

  /** Of all leases, so many warm up. */
  private static final int WARM_UP_PART = 5;

  private RevokeScenarios() {}

  static List<Scenario> all() {
    return List.of(
        revokes(0, 200_000, 256),
        revokes(1, 50_000, 256),
        revokes(10, 20_000, 256),
        revokes(1000, 300, 8));
  }

  private static Scenario revokes(int keys, int leases, int inFlight) {
    return Scenario.any(
        "revoke-" + keys + "-keys",
        "revokes of up to %s leases with %s keys each, %s in flight"
            .formatted(leases, keys, inFlight),
        bench -> run(bench, keys, leases, inFlight));
  }

  private static ScenarioResult run(Bench bench, int keys, int leaseCount, int inFlight)
      throws InterruptedException {
    LeaseRange leases = bench.grant(bench.leases(leaseCount), Bench.LONG_TTL_SECONDS, PREPARE_MAX);
    int count = leases.count();
    if (keys > 0) {
      int attached = AttachedKeyLoader.attach(bench, leases, keys, PREPARE_MAX, PREFIX);
      count = Math.max(WARM_UP_PART, attached);
    }
    List<ReconnectingLink> links = bench.links(Route.LEADER, CONNECTIONS);
    int warmUp = Math.max(1, count / WARM_UP_PART);
    return bench.measureAll(
        tickets ->
            Bench.unaryLanes(
                links,
                inFlight,
                EtcdMethods.REVOKE,
                tickets,
                i ->
                    LeaseRevokeRequest.newBuilder()
                        .setID(leases.id((int) i))
                        .build()
                        .toByteArray()),
        Tickets.between(0, warmUp),
        Tickets.between(warmUp, count));
  }
}
