package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.event.Level;

/**
 * Tests how error statuses are reported to the caller, using a member that receives every request.
 */
@Timeout(60)
final class RefusalTest {
  private static final Bytes KEY = Bytes.of("k");

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final KeyValue keys = cluster.context.keys();

  private void put() {
    long unused = keys.put(KEY, KEY, 0);
  }

  @Test
  void anErrorNotFromAMemberIsNotARejection() {
    List<Status> ends =
        List.of(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "Bandwidth exhausted HTTP/2 error code: ENHANCE_YOUR_CALM Received Goaway"),
            Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: trying to send message larger than max"),
            Status.UNKNOWN.withDescription("Application error processing RPC"),
            Status.PERMISSION_DENIED.withDescription("HTTP status code 403"),
            Status.UNAVAILABLE.withDescription("etcdserver: request timed out"),
            Status.INTERNAL.withDescription("leasehold: internal error, see the member's log"));
    for (Status end : ends) {
      cluster.fail(Kind.COMMIT, end);
      assertThatThrownBy(this::put)
          .as(end.toString())
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining(":1 may have taken effect")
          .hasMessageContaining(end.getDescription());
    }
    assertThat(cluster.asked(Kind.COMMIT)).as("none is made twice").isEqualTo(ends.size());
  }

  @Test
  void aRequestExplicitlyRejectedByAMemberHadNoEffect() {
    List<Status> refusals =
        List.of(
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded"),
            Status.INVALID_ARGUMENT.withDescription("etcdserver: request is too large"),
            Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (3 vs. 2)"),
            Status.UNIMPLEMENTED.withDescription("unknown service etcdserverpb.KV"));
    for (Status refusal : refusals) {
      cluster.fail(Kind.COMMIT, refusal);
      assertThatThrownBy(this::put)
          .isInstanceOf(RefusedException.class)
          .hasMessage(refusal.getDescription());
    }
  }

  @Test
  void aTemporarilyRejectedRequestIsRetried() {
    cluster.fail(
        Kind.COMMIT, Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
    cluster.fail(
        Kind.COMMIT, Status.UNAVAILABLE.withDescription("there is no connection available"));
    put();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(3);
  }

  /** The first attempt may have written what the second one found no room for. */
  @Test
  void rejectedRetryLeavesTheEarlierAttemptUnknown() {
    Txn repeatable = Txn.when(Condition.missing(KEY)).then(new Put(KEY, KEY, 0)).repeatable();
    cluster.fail(Kind.COMMIT, Status.UNAVAILABLE.withDescription("lost"));
    cluster.fail(
        Kind.COMMIT,
        Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded"));
    assertThatThrownBy(() -> keys.commit(repeatable)).isInstanceOf(OutcomeUnknownException.class);
  }

  private static void assertNamed(String endpoint, String reason) {
    // The first connection of a JVM loads Netty's classes within this time.
    try (LeaseClient lost =
        LeaseClient.builder(endpoint).requestTimeout(Duration.ofSeconds(4)).build()) {
      assertThatThrownBy(() -> lost.keys().put(KEY, KEY, 0))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining(endpoint + ": " + reason);
    }
  }

  @Test
  void anUnreachableMemberIsNamedWithTheReasonAndNothingIsLogged() {
    Queue<String> logged = new ConcurrentLinkedQueue<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            logged.add(line.getLoggerName() + " " + line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger transport = Logger.getLogger("io.grpc");
    transport.addHandler(handler);
    try {
      assertNamed("127.0.0.1:1", "Connection refused");
      assertNamed("no-such-member.invalid:2379", "the name has no address");
    } finally {
      transport.removeHandler(handler);
    }
    assertThat(logged).isEmpty();
  }

  @Test
  void anOutageIsLoggedWhenItBeginsAndWhenItIsOver() {
    cluster.fallSilent();
    Session session = Session.start(cluster.context, Duration.ofSeconds(5));
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT.multipliedBy(3));
    assertThat(RecordedLogs.lines(Level.WARN, "does not answer"))
        .singleElement()
        .asString()
        .contains("a:1");
    cluster.speak();
    cluster.passUntil("it has a lease", () -> session.state() == LeaseState.ALIVE);
    assertThat(RecordedLogs.lines(Level.INFO, "answers again")).hasSize(1);
  }
}
