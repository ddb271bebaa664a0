package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@link LeaseClient#withLocks}. */
@Timeout(60)
final class MultiLockCallTest {
  private static final LockOptions DEFAULTS = LockOptions.defaults();

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();

  private MultiLockCall call(LockOptions options, String... names) {
    return new MultiLockCall(name -> cluster.context, List.of(names), options);
  }

  private List<String> queuedNames() {
    return cluster.queue("").stream()
        .map(entry -> entry.key().text().replaceAll("/.*", ""))
        .toList();
  }

  private void breakLock(String name) {
    cluster.member.delete(cluster.queue(name + "/").get(0).key().text());
  }

  @Test
  void namesAreTakenOnceInTheOrderOfTheirUtf8Bytes() throws Exception {
    // In UTF-16, the emoji would come before the wide letter.
    List<String> taken =
        call(DEFAULTS, "😀", "b", "Ａ", "B", "b")
            .run(
                holds -> {
                  assertThat(holds).extracting(Hold::fencingToken).hasSize(4).isSorted();
                  assertThat(holds.get("b").key().text()).startsWith("b/");
                  assertThatThrownBy(() -> holds.get("c"))
                      .hasMessageContaining("lock c is not among");
                  return queuedNames();
                });
    assertThat(taken).containsExactly("B", "b", "Ａ", "😀");
    assertThat(cluster.member.leaseCount()).isZero();
  }

  @Test
  void noNameAndTooManyAreRefused() throws Exception {
    String[] names =
        IntStream.rangeClosed(0, MultiLockCall.LOCKS_MAX)
            .mapToObj(i -> "l" + i)
            .toArray(String[]::new);
    assertThatThrownBy(() -> call(DEFAULTS)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> call(DEFAULTS, names)).isInstanceOf(IllegalArgumentException.class);
    names[0] = names[1];
    List<String> taken = call(DEFAULTS, names).run(holds -> queuedNames());
    assertThat(taken).hasSize(MultiLockCall.LOCKS_MAX);
  }

  @Test
  void theWorksExceptionReachesTheCallerAfterTheRelease() {
    IOException failure = new IOException();
    assertThatThrownBy(
            () ->
                call(DEFAULTS, "a", "b")
                    .run(
                        holds -> {
                          throw failure;
                        }))
        .isSameAs(failure);
    assertThat(cluster.member.leaseCount()).isZero();
  }

  @Test
  void oneWaitCoversAllLocksAndItsEndReleasesThem() {
    Duration wait = Duration.ofMinutes(2);
    cluster.member.occupy("a");
    cluster.member.occupy("b");
    var calling =
        BackgroundCall.start(() -> call(DEFAULTS.maxWait(wait), "a", "b").run(holds -> true));
    cluster.awaitThat("it waits", () -> cluster.waiterCount() == 1);
    cluster.pass(wait);
    cluster.member.delete("a/beef");
    assertThatThrownBy(calling::get).hasStackTraceContaining("lock b was not free");
    cluster.awaitThat(
        "only the other client's lease is left", () -> cluster.member.leaseCount() == 1);
  }

  @Test
  void aLossBeforeTheWorkReleasesAllAndBeginsAgain() throws Exception {
    cluster.member.occupy("c");
    var calling =
        BackgroundCall.start(() -> call(DEFAULTS, "a", "b", "c").run(holds -> queuedNames()));
    cluster.awaitThat("it waits", () -> cluster.waiterCount() == 1);
    cluster.member.occupy("a");
    breakLock("a");
    cluster.awaitThat(
        "it waits only for the first", () -> queuedNames().equals(List.of("c", "a", "a")));
    cluster.member.delete("c/beef");
    cluster.member.delete("a/beef");
    assertThat(calling.get()).containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a"})
  void theLossOfAnyLockStopsTheWorkWithOneInterrupt(String first, String second) {
    AtomicInteger runs = new AtomicInteger();
    assertThatThrownBy(
            () ->
                call(DEFAULTS, "a", "b")
                    .run(
                        holds -> {
                          runs.incrementAndGet();
                          cluster.member.delete(holds.get(first).key().text());
                          assertThatThrownBy(new CountDownLatch(1)::await)
                              .isInstanceOf(InterruptedException.class);
                          assertThatThrownBy(holds::requireHeld)
                              .isInstanceOf(LeaseLostException.class);
                          holds.atRisk().join();
                          assertThatThrownBy(holds.get(second)::requireHeld)
                              .isInstanceOf(LeaseLostException.class);

                          breakLock(second);
                          cluster.settle();
                          assertThat(holds.get(second).isHeld()).isFalse();
                          assertThat(Thread.interrupted())
                              .as("an interrupt of the clean-up")
                              .isFalse();
                          return true;
                        }))
        .isInstanceOf(LeaseLostException.class);
    assertThat(runs).hasValue(1);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void theMaximumHoldCountsFromTheStartOfTheWork() throws Exception {
    Duration most = Duration.ofSeconds(2);
    cluster.member.occupy("b");
    var calling =
        BackgroundCall.start(
            () -> call(DEFAULTS.maxHold(most), "a", "b").run(holds -> holds.get("a").remaining()));
    cluster.awaitThat("it waits", () -> cluster.waiterCount() == 1);
    cluster.pass(Duration.ofSeconds(1));
    cluster.member.delete("b/beef");
    assertThat(calling.get()).isEqualTo(most);
  }

  @Test
  void aThreadDoesNotWaitForItself() {
    assertThatThrownBy(
            () -> call(DEFAULTS, "b").run(outer -> call(DEFAULTS, "a", "b").run(inner -> true)))
        .hasMessageContaining("wait for itself");
    cluster.awaitThat("all are released", () -> cluster.member.leaseCount() == 0);
  }
}
