package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.JsonLane;
import io.leasehold.bench.etcd.Tickets;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.Http1Connection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.LongFunction;

/** Measures the puts and reads of {@link KeyScenarios} through the JSON gateway. */
final class GatewayScenarios {
  private static final int IN_FLIGHT = 64;
  private static final String VALUE = base64(KeyScenarios.VALUE);

  private GatewayScenarios() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.any(
            "json-put-" + IN_FLIGHT,
            "puts of %s bytes as JSON over HTTP/1.1 at the leader, %s in flight"
                .formatted(KeyScenarios.VALUE.size(), IN_FLIGHT),
            bench ->
                measure(
                    bench,
                    "/v3/kv/put",
                    i -> json("{\"key\":\"" + key(i) + "\",\"value\":\"" + VALUE + "\"}"))),
        Scenario.any(
            "json-range-" + IN_FLIGHT,
            "linearizable reads of one key as JSON over HTTP/1.1 at the leader, "
                + IN_FLIGHT
                + " in flight",
            bench -> {
              KeyScenarios.writeKeys(bench);
              return measure(bench, "/v3/kv/range", i -> json("{\"key\":\"" + key(i) + "\"}"));
            }));
  }

  /** Each request in flight has a connection of its own, as HTTP/1.1 needs it. */
  private static ScenarioResult measure(Bench bench, String path, LongFunction<byte[]> requests)
      throws InterruptedException {
    List<BenchMember> members = bench.members(Route.LEADER);
    Tickets tickets = Tickets.unlimited();
    List<JsonLane> lanes = new ArrayList<>();
    for (int i = 0; i < IN_FLIGHT; i++) {
      BenchMember member = members.get(i % members.size());
      Http1Connection connection =
          new Http1Connection(bench.nextLoop(), member.address(), member.tlsOfJsonLoad(), path);
      lanes.add(new JsonLane(connection, tickets, requests));
    }
    return bench.measure(lanes);
  }

  private static String key(long i) {
    return base64(KeyScenarios.key(i));
  }

  private static String base64(ByteString bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private static byte[] json(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
