package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.client.internal.EventQueue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class LeaseClientTest {
  @ParameterizedTest
  @ValueSource(strings = {"host", "host:", "host:port", "http://host", "http://host:1/path"})
  void invalidEndpointIsNamedInTheError(String endpoint) {
    assertThatThrownBy(() -> LeaseClient.builder(endpoint))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("the endpoint \"" + endpoint + "\" ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " , "})
  void listWithoutAnyEndpointIsRefused(String list) {
    assertThatThrownBy(() -> LeaseClient.builder(list).build())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at least one endpoint");
  }

  @Test
  void aSecondThenIsRefusedAndAndThenAdds() {
    Operation one = Operation.Read.of(KeyRange.of(Bytes.of("1")));
    Operation two = Operation.Read.of(KeyRange.of(Bytes.of("2")));
    Txn both = Txn.when().then(one).andThen(two).otherwise(two).andOtherwise(one);
    assertThat(both).isEqualTo(new Txn(List.of(), List.of(one, two), List.of(two, one), false));
    assertThatThrownBy(() -> both.then(two)).hasMessageContaining("Txn.andThen adds");
    assertThatThrownBy(() -> both.otherwise(two)).hasMessageContaining("Txn.andOtherwise adds");
  }

  @Test
  void aRequestThatReachedNoMemberIsUnavailableAndNotUnknown() {
    // Nothing listens on port 1.
    try (LeaseClient client =
        LeaseClient.builder("127.0.0.1:1,http://127.0.0.1:1/")
            .requestTimeout(Duration.ofMillis(300))
            .build()) {
      assertThatThrownBy(() -> client.leases().grant(Duration.ofSeconds(5)))
          .isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> client.keys().put(Bytes.of("k"), Bytes.of("v")))
          .isInstanceOf(UnavailableException.class);
    }
  }

  @Test
  void invalidArgumentsAreRejectedWithoutARequest() {
    assertThatThrownBy(() -> LeaseClient.builder().build())
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> LeaseClient.builder("a:1").clockDrift(0.5).build())
        .isInstanceOf(IllegalArgumentException.class);
    try (LeaseClient client = LeaseClient.connect("127.0.0.1:1")) {
      assertThatThrownBy(() -> client.leases().grant(Duration.ZERO))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> client.leases().keepAlive(0, event -> {}))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aNamespaceWithAControlCharacterIsRefused() {
    Map<String, String> fromCrlf =
        Map.of("LEASE_CLIENT_ENDPOINTS", "127.0.0.1:1", "LEASE_CLIENT_NAMESPACE", "staging/\r");
    assertThatThrownBy(() -> LeaseClient.fromEnvironment(fromCrlf))
        .hasMessageContainingAll("LEASE_CLIENT_NAMESPACE", "U+000D", "CRLF");
    assertThatThrownBy(() -> LeaseClient.builder("127.0.0.1:1").namespace("a\tb/"))
        .hasMessageContaining("U+0009");
  }

  @Test
  void settingsAreFoundInTheEnvironment() {
    assertThatThrownBy(() -> LeaseClient.fromEnvironment(Map.of()))
        .hasMessageContaining("LEASE_CLIENT_ENDPOINTS");
    Map<String, String> environment =
        Map.of(
            "LEASE_CLIENT_ENDPOINTS",
            "127.0.0.1:1,127.0.0.1:2",
            "LEASE_CLIENT_NAME",
            "orders",
            "LEASEHOLD_ENDPOINTS",
            "127.0.0.1:3");
    try (LeaseClient client =
        LeaseClient.fromEnvironment(Map.of("LEASEHOLD_ENDPOINTS", "127.0.0.1:3")).build()) {
      assertThat(client.cluster().reports()).hasSize(1);
    }
    try (LeaseClient client = LeaseClient.fromEnvironment(environment).build()) {
      assertThat(client.name()).isEqualTo("orders");
      assertThat(client.cluster().reports()).hasSize(2);
    }
  }

  @Test
  void passwordAndPasswordFileExcludeEachOther() {
    Map<String, String> environment =
        Map.of(
            "LEASE_CLIENT_ENDPOINTS", "127.0.0.1:1",
            "LEASE_CLIENT_PASSWORD", "secret",
            "LEASE_CLIENT_PASSWORD_FILE", "password.txt");
    assertThatThrownBy(() -> LeaseClient.fromEnvironment(environment))
        .hasMessage("set either LEASE_CLIENT_PASSWORD or LEASE_CLIENT_PASSWORD_FILE");
  }

  @Test
  void filesOfTlsThatCannotBeUsedAreNamed() {
    assertThatThrownBy(() -> LeaseClient.builder("127.0.0.1:1").tls(Path.of("no-ca.pem")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("no-ca.pem: no such file; check the path");
    Map<String, String> environment =
        Map.of("LEASE_CLIENT_ENDPOINTS", "127.0.0.1:1", "LEASE_CLIENT_CERT", "client.pem");
    assertThatThrownBy(() -> LeaseClient.fromEnvironment(environment))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("a certificate and its key must be given together");
  }

  @Test
  void callOnAClosedClientThrows() {
    LeaseClient client = LeaseClient.connect("127.0.0.1:1");
    client.close();
    client.close();
    assertThatThrownBy(() -> client.leases().list()).hasMessage("the client is closed");
  }

  private static LeaseClient.Builder withoutCluster() {
    return LeaseClient.builder("127.0.0.1:1").requestTimeout(Duration.ofMillis(300));
  }

  private static KeptLease keep(LeaseClient client, LeaseListener listener) {
    return client
        .leases()
        .keepAlive(
            new GrantedLease(
                7, Duration.ofMinutes(10), LeaseClock.nanoTime() + Duration.ofMinutes(9).toNanos()),
            listener);
  }

  @Test
  void aLossIsReportedWhileManyOtherCallbacksAreBusy() {
    CountDownLatch busy = new CountDownLatch(10);
    CountDownLatch end = new CountDownLatch(1);
    CompletableFuture<LeaseEvent> heard = new CompletableFuture<>();
    try (LeaseClient client = withoutCluster().build()) {
      for (int i = 0; i < 10; i++) {
        var unused =
            client
                .keys()
                .getAsync(Bytes.of("k"))
                .whenComplete(
                    (entry, failure) -> {
                      busy.countDown();
                      boolean unusedEnd = BackgroundCall.await(end, Duration.ofSeconds(60));
                    });
      }
      assertThat(BackgroundCall.await(busy, Duration.ofSeconds(20))).isTrue();
      keep(client, heard::complete).close();
      assertThat(heard)
          .succeedsWithin(Duration.ofSeconds(20))
          .isEqualTo(new LeaseEvent.Lost(7, LossReason.CLOSED));
      end.countDown();
    }
  }

  @Test
  void callbacksMayWaitForEachOther() {
    try (LeaseClient client = withoutCluster().build()) {
      List<CompletableFuture<Boolean>> outer = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        outer.add(
            client
                .keys()
                .getAsync(Bytes.of("outer"))
                .handle(
                    (entry, failure) ->
                        client.keys().getAsync(Bytes.of("inner")).handle((a, b) -> true).join()));
      }
      for (CompletableFuture<Boolean> one : outer) {
        assertThat(one).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
      }
    }
  }

  @Test
  void aLossDoesNotWaitForAGivenExecutorThatIsBusy() {
    CompletableFuture<LeaseEvent> heard = new CompletableFuture<>();
    try (LeaseClient client = withoutCluster().callbackExecutor(task -> {}).build()) {
      keep(client, heard::complete).close();
      assertThat(heard)
          .succeedsWithin(Duration.ofSeconds(20))
          .isEqualTo(new LeaseEvent.Lost(7, LossReason.CLOSED));
    }
  }

  @Test
  void anInlineExecutorRunsNoCallbackOnTheThreadsThatRenewLeases() {
    CompletableFuture<String> listener = new CompletableFuture<>();
    CompletableFuture<String> watcher = new CompletableFuture<>();
    try (LeaseClient client = withoutCluster().callbackExecutor(Runnable::run).build()) {
      keep(client, event -> listener.complete(Thread.currentThread().getName())).close();
      Watcher unused =
          client
              .watches()
              .watch(
                  KeyRange.of("k"), 1, event -> watcher.complete(Thread.currentThread().getName()));
    }
    assertThat(listener)
        .succeedsWithin(Duration.ofSeconds(20))
        .asString()
        .contains("-lease-events-");
    assertThat(watcher).succeedsWithin(Duration.ofSeconds(20)).asString().contains("-callback-");
  }

  @Test
  void requestsThatWaitForTheirNextAttemptEndWithTheClient() {
    LeaseClient client = LeaseClient.connect("127.0.0.1:1");
    List<CompletableFuture<GrantedLease>> waiting = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      waiting.add(client.leases().grantAsync(Duration.ofSeconds(5)));
    }
    // Once this has failed, the first attempts of the grants have failed too.
    assertThat(client.cluster().reports()).hasSize(1);
    client.close();
    for (CompletableFuture<GrantedLease> one : waiting) {
      assertThat(one)
          .failsWithin(Duration.ofSeconds(20))
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(LeaseholdException.class);
    }
  }

  @Test
  void callsOnAClosedClientEndAtOnce() {
    LeaseClient client = LeaseClient.connect("127.0.0.1:1");
    client.close();
    assertThat(client.keys().getAsync(Bytes.of("k")))
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(UnavailableException.class);
    CompletableFuture<WatchEvent> watched = new CompletableFuture<>();
    Watcher unused = client.watches().watch(KeyRange.of(Bytes.of("k")), 1, watched::complete);
    assertThat(watched).succeedsWithin(Duration.ofSeconds(20)).isInstanceOf(WatchEvent.Ended.class);
    CompletableFuture<LeaseEvent> heard = new CompletableFuture<>();
    KeptLease kept = client.leases().keepAlive(7, heard::complete);
    assertThat(heard)
        .succeedsWithin(Duration.ofSeconds(20))
        .isEqualTo(new LeaseEvent.Lost(7, LossReason.CLOSED));
    assertThat(kept.state()).isEqualTo(LeaseState.LOST);
  }

  static Stream<RuntimeException> waysToRefuse() {
    return Stream.of(
        new RejectedExecutionException("full"), new IllegalStateException("not started yet"));
  }

  @ParameterizedTest
  @MethodSource("waysToRefuse")
  void callbacksRunEvenIfTheGivenExecutorRejectsThem(RuntimeException refusal) {
    CompletableFuture<LeaseEvent> heard = new CompletableFuture<>();
    try (LeaseClient client =
        LeaseClient.builder("127.0.0.1:1")
            .requestTimeout(Duration.ofMillis(300))
            .callbackExecutor(
                task -> {
                  throw refusal;
                })
            .build()) {
      KeptLease unused = client.leases().keepAlive(7, heard::complete);
      assertThat(client.leases().grantAsync(Duration.ofSeconds(5)))
          .failsWithin(Duration.ofSeconds(20))
          .withThrowableOfType(ExecutionException.class)
          .withCauseInstanceOf(UnavailableException.class);
    }
    assertThat(heard)
        .succeedsWithin(Duration.ofSeconds(20))
        .isEqualTo(new LeaseEvent.Lost(7, LossReason.CLOSED));
  }

  @Test
  void aListenerThatThrowsAnErrorReceivesLaterEvents() {
    CompletableFuture<LeaseEvent> heard = new CompletableFuture<>();
    EventQueue<LeaseEvent> events =
        new EventQueue<>(
            Runnable::run,
            event -> {
              if (event instanceof LeaseEvent.Lost) {
                boolean unused = heard.complete(event);
              }
              throw new AssertionError("on purpose");
            });
    events.tell(new LeaseEvent.Recovered(7));
    events.tell(new LeaseEvent.Lost(7, LossReason.REVOKED));
    assertThat(heard).isCompleted();
  }

  @Test
  void prefixEndIncrementsTheLastByte() {
    assertThat(Bytes.of("a/").prefixEnd()).isEqualTo(Bytes.of("a0"));
    byte[] high = {1, (byte) 0xff};
    assertThat(Bytes.copyOf(high).prefixEnd()).isEqualTo(Bytes.copyOf(new byte[] {2}));
    assertThat(Bytes.copyOf(new byte[] {(byte) 0xff}).prefixEnd())
        .isEqualTo(Bytes.copyOf(new byte[1]));
    assertThat(Bytes.copyOf(high)).isGreaterThan(Bytes.of("zzz").plus(Bytes.empty()).from(3));
  }

  @Test
  void aClientLeavesTheApplicationsNettyItsNativeTransport() {
    LeaseClient.builder("127.0.0.1:1").build().close();
    assertThat(System.getProperties().stringPropertyNames())
        .noneMatch(name -> name.endsWith("noNative"));
  }

  @Test
  void aNameFromAFileLosesItsLineEnds() {
    try (LeaseClient named = LeaseClient.builder("127.0.0.1:1").name("web\n1\r\n").build()) {
      assertThat(named.name()).isEqualTo("web 1");
    }
  }
}
