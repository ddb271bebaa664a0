package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.SimulatedCluster.Way;
import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests against a fake cluster how a burst of calls waits in the client's queue. */
@Timeout(60)
final class ManyCallsTest {
  private static final int WINDOW = 32;
  private static final int BURST = 300;
  private static final Duration TTL = Duration.ofSeconds(30);

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private final KeyValue keys = cluster.context.keys();
  private final Leases leases = cluster.context.leasing().leases();

  private List<CompletableFuture<?>> start(int count, IntFunction<CompletableFuture<?>> call) {
    return IntStream.range(0, count).<CompletableFuture<?>>mapToObj(call).toList();
  }

  private CompletableFuture<?> put(int number) {
    return keys.putAsync(Bytes.of("k/" + number), Bytes.empty(), 0);
  }

  private CompletableFuture<?> get(int number) {
    return keys.getAsync(Bytes.of("k/" + number));
  }

  private static Throwable failure(CompletableFuture<?> call) {
    return call.handle((result, failure) -> failure).join();
  }

  @ParameterizedTest
  @EnumSource(names = {"COMMIT", "READ", "GRANT"})
  void aBurstOutlastsTheTimeoutWhileTheMemberAnswers(Kind kind) {
    cluster.network.latency = Duration.ofSeconds(2);
    Map<Kind, IntFunction<CompletableFuture<?>>> kinds =
        Map.of(
            Kind.COMMIT, this::put, Kind.READ, this::get, Kind.GRANT, i -> leases.grantAsync(TTL));
    List<CompletableFuture<?>> calls = start(BURST, kinds.get(kind));
    assertThat(cluster.asked(kind)).isEqualTo(WINDOW);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT.multipliedBy(2));
    assertThat(calls).extracting(ManyCallsTest::failure).containsOnlyNulls();
    assertThat(cluster.asked(kind)).as("one request for each call").isEqualTo(BURST);
  }

  @Test
  void theWindowDoublesUpToItsLimitWhileAnswersAreFast() {
    cluster.network.latency = Duration.ofSeconds(1);
    List<CompletableFuture<?>> unused = start(1_000, this::get);
    cluster.pass(Duration.ofMillis(4_500));
    assertThat(cluster.asked(Kind.READ)).isEqualTo(32 + 64 + 128 + 256 + 256);
  }

  @Test
  void inAnOutageAllCallsEndInTimeAndUnsentWritesHaveNoEffect() {
    cluster.fallSilent();
    List<CompletableFuture<?>> calls = start(BURST, this::put);
    cluster.pass(SimulatedCluster.REQUEST_TIMEOUT);
    assertThat(calls).allMatch(CompletableFuture::isDone);
    int sent = cluster.asked(Kind.COMMIT);
    assertThat(sent).isLessThanOrEqualTo(4 * WINDOW);
    assertThat(calls.subList(0, sent))
        .allMatch(call -> failure(call) instanceof OutcomeUnknownException);
    assertThat(calls.subList(sent, BURST))
        .allMatch(call -> failure(call) instanceof UnavailableException);
  }

  @Test
  void writesToAFrozenMemberDoNotBlockTheQueueUntilTheirTimeout() {
    CompletableFuture<Long> frozen = new CompletableFuture<>();
    cluster.always(
        Kind.COMMIT,
        request -> {
          frozen.complete(request.call().memberId);
          if (frozen.join() != request.call().memberId) {
            request.serve();
          }
        });
    List<CompletableFuture<?>> puts = start(BURST, this::put);
    CompletableFuture<?> read = get(0);
    cluster.pass(Duration.ofSeconds(3));
    assertThat(read).isCompleted();
    assertThat(puts.subList(WINDOW, BURST)).allSatisfy(put -> assertThat(put).isCompleted());
  }

  @Test
  void aSlowMemberThatStillAnswersGetsNoFurtherCalls() {
    cluster.network.latency = Duration.ofSeconds(2);
    cluster.script(Kind.COMMIT).addAll(Collections.nCopies(WINDOW - 1, request -> {}));
    List<CompletableFuture<?>> unused = start(BURST, this::put);
    cluster.pass(Duration.ofSeconds(5));
    assertThat(cluster.asked(Kind.COMMIT)).as("two more for each answer").isEqualTo(WINDOW + 2 + 4);
  }

  @Test
  void largeValuesAreSentFewAtATime() {
    cluster.fallSilent();
    Bytes value = Bytes.copyOf(new byte[1_000_000]);
    List<CompletableFuture<?>> unused = start(5, i -> keys.putAsync(Bytes.of("k"), value, 0));
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(2);
  }

  @Test
  void largeValuesWithATtlAreSentFewAtATime() {
    cluster.always(Kind.COMMIT, request -> {});
    Bytes value = Bytes.copyOf(new byte[500_000]);
    List<CompletableFuture<?>> unused = start(5, i -> keys.putAsync(Bytes.of("k"), value, TTL));
    cluster.settle();
    assertThat(cluster.asked(Kind.COMMIT)).isEqualTo(2);
  }

  @Test
  void aFullQueueRefusesFurtherCalls() {
    cluster.fallSilent();
    Read read = Read.of(KeyRange.of("k"));
    List<CompletableFuture<?>> calls =
        start(WINDOW + 100_000, i -> cluster.context.keys().found(read));
    assertThat(calls).noneMatch(CompletableFuture::isDone);
    assertThatThrownBy(() -> keys.put("k", "v"))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("100000 calls");
  }

  @Test
  void closingTheClientEndsTheCallsThatWait() {
    cluster.fallSilent();
    Read read = Read.of(KeyRange.of("k"));
    List<CompletableFuture<?>> calls = start(BURST, i -> cluster.context.keys().found(read));
    cluster.client.close();
    assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(cluster.asked(Kind.READ)).isEqualTo(WINDOW);
  }

  @ParameterizedTest
  @EnumSource
  void locksReleasesAndRenewalsDoNotWaitBehindOtherCalls(Way way) throws InterruptedException {
    cluster.network.hasLockService = way == Way.SERVICE;
    Session session = Session.open(cluster.context, TTL, OnLoss.STAY_LOST);
    cluster.always(
        Kind.READ,
        request -> {
          if (!((RangeRequest) request.message()).getKey().toStringUtf8().startsWith("k/")) {
            request.serve();
          }
        });
    List<CompletableFuture<?>> calls = start(BURST, this::get);

    Hold hold = LeasedLocks.take(cluster.context, "l", TTL, TTL).orElseThrow();
    hold.put("l.last", "1");
    assertThat(hold.confirmHeld()).isTrue();
    assertThat(hold.release()).isTrue();
    assertThat(leases.keepAliveOnce(session.leaseId()).ttl()).isEqualTo(TTL);
    session.close();

    assertThat(cluster.hasLease(session.leaseId())).isFalse();
    assertThat(calls).noneMatch(CompletableFuture::isDone);
  }
}
