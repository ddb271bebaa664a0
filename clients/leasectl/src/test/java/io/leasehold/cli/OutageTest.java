package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.cli.start.StubMember;
import io.leasehold.client.internal.grpc.Calls;
import io.leasehold.client.internal.grpc.HolderHeaders;
import io.leasehold.client.internal.grpc.Platform;
import io.leasehold.client.internal.grpc.Transport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands whose cluster fails or is silent for a while. */
@Timeout(60)
final class OutageTest {
  private static final Status PROXY_ERROR =
      Status.UNAVAILABLE.withDescription("HTTP status code 503");

  /** More attempts than one request makes within its timeout of a second. */
  private static final int LONG_OUTAGE = 12;

  @AutoClose private final StubMember member = new StubMember().acceptingAll();
  private final AtomicInteger grants = new AtomicInteger();

  private void failGrants(int count, Status error) {
    member.on(
        LeaseGrpc.getLeaseGrantMethod(),
        request -> {
          if (grants.incrementAndGet() <= count) {
            throw error.asRuntimeException();
          }
          return LeaseGrantResponse.newBuilder().setID(grants.get()).setTTL(60).build();
        });
  }

  private CommandResult lock(String flag) throws InterruptedException {
    return CommandResult.at(
        member.endpoint(), "lock", "l", "--command-timeout=1s", flag, "--", "sh", "-c", "exit 7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--wait=40s", "--once-per=minute"})
  void lockWaitsForTheCluster(String flag) throws Exception {
    member.on(KVGrpc.getRangeMethod(), request -> RangeResponse.getDefaultInstance());
    failGrants(LONG_OUTAGE, PROXY_ERROR);
    assertRanAfterOneNote(lock(flag));
  }

  @Test
  void aWaitLastsItsTimeAndNamesTheCause() throws Exception {
    failGrants(Integer.MAX_VALUE, PROXY_ERROR);
    long begunNanos = System.nanoTime();
    CommandResult result = lock("--wait=3s");
    assertThat(Duration.ofNanos(System.nanoTime() - begunNanos))
        .isGreaterThan(Duration.ofSeconds(3));
    assertThat(result.code()).isOne();
    assertThat(result.err()).contains("503");
  }

  @Test
  void aResponseLateInTheTimeoutCounts() throws Exception {
    member.on(
        KVGrpc.getRangeMethod(),
        request ->
            new CompletableFuture<RangeResponse>()
                .completeOnTimeout(RangeResponse.getDefaultInstance(), 4, TimeUnit.SECONDS)
                .join());
    assertThat(CommandResult.at(member.endpoint(), "get", "k", "--command-timeout=8s"))
        .isEqualTo(new CommandResult(0, "", ""));
  }

  @Test
  void aMemberIsHealthyForAUserWhoMayNotReadTheProbedKey() throws Exception {
    member.on(
        KVGrpc.getRangeMethod(),
        request -> {
          throw Status.PERMISSION_DENIED
              .withDescription("etcdserver: permission denied")
              .asRuntimeException();
        });
    CommandResult health = CommandResult.at(member.endpoint(), "endpoint", "health");
    assertThat(health.err()).contains(" is healthy: ");
    assertThat(health.code()).isZero();
  }

  @Test
  void aRefusalEndsTheWait() throws Exception {
    failGrants(
        Integer.MAX_VALUE,
        Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"));
    assertThat(lock("--wait=1h"))
        .isEqualTo(new CommandResult(1, "", "Error: etcdserver: permission denied\n"));
  }

  @Test
  void aWaiterWhoseLeaseEndsInAnOutageJoinsAgain() throws Exception {
    member.stream(LeaseGrpc.getLeaseKeepAliveMethod(), (request, responses) -> {});
    member.stream(LocksGrpc.getExchangeMethod(), (request, responses) -> {});
    member.on(
        LeaseGrpc.getLeaseGrantMethod(),
        request -> {
          boolean isFirst = grants.incrementAndGet() == 1;
          if (!isFirst) {
            var unused = member.acceptingAll();
          }
          return LeaseGrantResponse.newBuilder()
              .setID(grants.get())
              .setTTL(isFirst ? 1 : 60)
              .build();
        });
    assertRanAfterOneNote(lock("--wait=40s"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSilentStreamOfEventsIsResumed(boolean isEventVisible) throws Exception {
    Event first = Event.newBuilder().setPosition(EventPosition.newBuilder().setIndex(5)).build();
    CompletableFuture<Void> resumed =
        new CompletableFuture<Void>().completeOnTimeout(null, 15, TimeUnit.SECONDS);
    member.stream(
        InsightGrpc.getEventsMethod(),
        (request, responses) -> {
          if (request.getAfter().equals(first.getPosition())) {
            throw Status.PERMISSION_DENIED
                .withDescription(resumed.complete(null) ? "resumed" : "late")
                .asRuntimeException();
          }
          responses.accept(
              isEventVisible
                  ? EventsResponse.newBuilder().addEvents(first).build()
                  : EventsResponse.newBuilder().setProgress(first.getPosition()).build());
          resumed.join();
        });
    assertThat(
            CommandResult.at(
                    member.endpoint(), "events", "--follow", "-w=json", "--command-timeout=2s")
                .err())
        .contains("resumed");
  }

  @Test
  void theTimeoutOfTheFirstRequestBeginsAfterTheStartUp() {
    Duration timeout = Duration.ofSeconds(2);
    Platform platform = Platform.system("starting", null, timeout);
    var settings = new Transport.Settings(List.of(member.endpoint()), null, timeout, true);
    Transport transport = new Transport(platform, settings, HolderHeaders.NONE);
    try {
      // As if the thread loaded its classes on a busy machine.
      platform
          .network()
          .execute(
              () ->
                  new CompletableFuture<Void>()
                      .completeOnTimeout(null, 3, TimeUnit.SECONDS)
                      .join());
      assertThat(
              transport
                  .calls()
                  .send(
                      KVGrpc.getPutMethod(),
                      PutRequest.getDefaultInstance(),
                      Calls.Repeat.NEVER,
                      failure -> failure.status().asRuntimeException()))
          .succeedsWithin(Duration.ofSeconds(30));
    } finally {
      transport.close();
    }
  }

  @Test
  void requestsThatAwaitTheStartUpKeepTheirOrder() {
    Duration timeout = Duration.ofSeconds(30);
    Platform platform = Platform.system("ordered", null, timeout);
    Transport transport =
        new Transport(
            platform,
            new Transport.Settings(List.of(member.endpoint()), null, timeout, true),
            HolderHeaders.NONE);
    try {
      CompletableFuture<String> first = new CompletableFuture<>();
      var channel = transport.endpoints().current().channel();
      platform
          .network()
          .execute(
              () ->
                  List.of("a", "b")
                      .forEach(
                          name -> platform.network().begin(channel, () -> first.complete(name))));

      assertThat(first).succeedsWithin(timeout).isEqualTo("a");
    } finally {
      transport.close();
    }
  }

  private static void assertRanAfterOneNote(CommandResult result) {
    assertThat(result.code()).isEqualTo(7);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).startsWith("Note: waiting for the cluster: ").hasLineCount(1);
  }
}
