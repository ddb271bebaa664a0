package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.GuardedPutLane;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.ReconnectingLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures key operations, on which locks, elections and registries are built. */
final class KeyScenarios {
  private static final int KEYS = 10_000;
  static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final int IN_FLIGHT = 64;

  /** The size of a Kubernetes node heartbeat object. */
  private static final ByteString GUARDED_VALUE = ByteString.copyFrom(new byte[1000]);

  private static final int GUARDED_KEYS_OF_LANE = 100;
  private static final int CONNECTIONS_MAX = 16;
  private static final Duration PREPARE_MAX = Duration.ofMinutes(5);

  private KeyScenarios() {}

  static List<Scenario> all() {
    return List.of(
        puts(1),
        puts(IN_FLIGHT),
        Scenario.any(
            "put-guarded",
            "transactions that write 1 kB if mod_revision is unchanged, at the leader, "
                + IN_FLIGHT
                + " in flight",
            KeyScenarios::guardedPuts),
        ranges("range-linearizable", false),
        ranges("range-serializable", true));
  }

  private static Scenario puts(int inFlight) {
    return Scenario.any(
        "put-" + inFlight,
        "puts of " + VALUE.size() + " bytes at the leader, " + inFlight + " in flight",
        bench ->
            bench.measure(
                bench.calls(
                    Route.LEADER,
                    Math.min(inFlight, CONNECTIONS_MAX),
                    inFlight,
                    EtcdMethods.PUT,
                    KeyScenarios::put)));
  }

  private static ScenarioResult guardedPuts(Bench bench) throws InterruptedException {
    List<ReconnectingLink> links = bench.links(Route.LEADER, CONNECTIONS_MAX);
    List<GuardedPutLane> lanes = new ArrayList<>();
    for (int i = 0; i < IN_FLIGHT; i++) {
      ByteString prefix = ByteString.copyFromUtf8("guarded/" + i + "/");
      ReconnectingLink link = links.get(i % links.size());
      lanes.add(new GuardedPutLane(link, prefix, GUARDED_KEYS_OF_LANE, GUARDED_VALUE));
    }
    return bench.measure(lanes);
  }

  private static Scenario ranges(String name, boolean isSerializable) {
    return Scenario.any(
        name,
        "reads of one key, spread over all members, " + IN_FLIGHT + " in flight",
        bench -> range(bench, isSerializable));
  }

  private static ScenarioResult range(Bench bench, boolean isSerializable)
      throws InterruptedException {
    writeKeys(bench);
    return bench.measure(
        bench.calls(
            Route.ALL,
            CONNECTIONS_MAX,
            IN_FLIGHT,
            EtcdMethods.RANGE,
            i ->
                RangeRequest.newBuilder()
                    .setKey(key(i))
                    .setSerializable(isSerializable)
                    .build()
                    .toByteArray()));
  }

  /** Writes every key that {@link #key} returns. */
  static void writeKeys(Bench bench) throws InterruptedException {
    bench.prepare("writing keys", EtcdMethods.PUT, IN_FLIGHT, KEYS, PREPARE_MAX, KeyScenarios::put);
  }

  static byte[] put(long i) {
    return PutRequest.newBuilder().setKey(key(i)).setValue(VALUE).build().toByteArray();
  }

  /** Visits every key in turn, in an order without disk locality. */
  static ByteString key(long i) {
    // The step has no divisor in common with the number of keys.
    return ByteString.copyFromUtf8("bench/" + i * 7919 % KEYS);
  }
}
