package io.leasehold.server.route;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.fake.StubLeader;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests renewals routed to a leader whose responses and timing the test controls. */
final class RenewalRequestTest {
  private static final long SECONDS_MAX = 20;

  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas("n2", "n1");
  private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
  private final RequestRouter router =
      replicas.startRouter("n1", new PendingCommands(9, 1), name -> new Remote());

  /** An attempt, as the leader sees it. */
  private record Asked(List<Long> leaseIds, RenewalReply reply) {
    void renewed(long ttlMillis, int... positions) {
      reply.answered(
          positions, LongStream.generate(() -> ttlMillis).limit(positions.length).toArray());
    }

    void notFound(int... positions) {
      reply.notFound(positions);
    }

    void tryAgain(int... positions) {
      reply.failed(positions, RequestFailure.NO_LEADER);
    }
  }

  /** What the client receives: position and TTL, or position and failure. */
  private static final class Results implements RenewalReply {
    private final List<String> answers = new CopyOnWriteArrayList<>();
    private Runnable giveUp;

    @Override
    public void answered(int[] positions, long[] ttlMillis) {
      for (int i = 0; i < positions.length; i++) {
        answers.add(positions[i] + ": " + ttlMillis[i]);
      }
    }

    @Override
    public void failed(int[] positions, RequestFailure why) {
      for (int position : positions) {
        answers.add(position + ": " + why);
      }
    }
  }

  private Results renew(long... leaseIds) {
    Results results = new Results();
    results.giveUp = router.renew(leaseIds, results);
    return results;
  }

  private Asked nextAttempt() throws InterruptedException {
    Asked attempt = asked.poll(SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(attempt).isNotNull();
    return attempt;
  }

  @Test
  void partialResultsAreDeliveredAsTheyArrive() throws Exception {
    Results results = renew(10, 11, 12, 13);
    Asked attempt = nextAttempt();
    assertThat(attempt.leaseIds()).containsExactly(10L, 11L, 12L, 13L);
    attempt.renewed(30_000, 0, 2);
    assertThat(results.answers).containsExactly("0: 30000", "2: 30000");
    attempt.notFound(3);
    assertThat(router.waiting()).isEqualTo(4);
    attempt.renewed(20_000, 1);
    assertThat(results.answers).containsExactly("0: 30000", "2: 30000", "3: 0", "1: 20000");
    assertThat(router.waiting()).isZero();
  }

  @Test
  void onlyWhatWasNotDecidedIsAskedForAgain() throws Exception {
    Results results = renew(10, 11, 12, 13);
    nextAttempt().tryAgain(0, 1, 2, 3);
    Asked second = nextAttempt();
    assertThat(second.leaseIds()).containsExactly(10L, 11L, 12L, 13L);
    second.reply().answered(new int[] {1, 2}, new long[] {30_000, 0});
    second.tryAgain(3, 0);
    assertThat(results.answers).containsExactly("1: 30000", "2: 0");
    Asked third = nextAttempt();
    assertThat(third.leaseIds()).containsExactly(10L, 13L);
    third.renewed(40_000, 1);
    third.notFound(0);
    assertThat(results.answers).containsExactly("1: 30000", "2: 0", "3: 40000", "0: 0");
  }

  @Test
  void waitingLeaseDoesNotDelayTheRetryOfAnother() throws Exception {
    Results results = renew(10, 11, 12);
    Asked first = nextAttempt();
    first.tryAgain(2);
    Asked second = nextAttempt();
    assertThat(second.leaseIds()).containsExactly(12L);
    second.renewed(30_000, 0);
    assertThat(results.answers).containsExactly("2: 30000");
    // Positions are those of the attempt that is answered.
    first.renewed(20_000, 0, 1);
    assertThat(results.answers).containsExactly("2: 30000", "0: 20000", "1: 20000");
    assertThat(router.waiting()).isZero();
  }

  @Test
  void leasesWithoutAnAnswerFailAtTheDeadline() throws Exception {
    Results results = renew(10, 11, 12);
    Asked attempt = nextAttempt();
    attempt.renewed(30_000, 1);
    replicas.advance(RequestRouter.DEADLINE_NANOS);
    await().until(() -> results.answers.size() == 3);
    assertThat(results.answers).containsExactly("1: 30000", "0: TIMED_OUT", "2: TIMED_OUT");
    // Arrives too late and is discarded.
    attempt.renewed(30_000, 0, 2);
    assertThat(results.answers).hasSize(3);
    assertThat(router.waiting()).isZero();
  }

  @Test
  void cancelledRenewalsAreNotRetried() throws Exception {
    Results givenUp = renew(10);
    Asked attempt = nextAttempt();
    givenUp.giveUp.run();
    assertThat(router.waiting()).isZero();
    attempt.tryAgain(0);
    renew(11);
    nextAttempt().tryAgain(0);
    // Requests are tried again in the order in which they failed.
    assertThat(nextAttempt().leaseIds()).containsExactly(11L);
  }

  @Test
  void largeBatchesCountMoreTowardTheRequestLimit() throws Exception {
    Refusals refusals = new Refusals();
    long[] full = new long[RequestRouter.BATCH_LEASES_MAX];
    int requestsMax =
        (int) (MemoryPlan.CURRENT.pendingRequestBytes() / RequestRouter.REQUEST_BYTES);
    int room = requestsMax / (1 + RequestRouter.BATCH_LEASES_MAX / 16);
    for (int i = 0; i < room; i++) {
      router.renew(full, refusals);
    }
    assertThat(refusals.leases).isZero();
    assertThat(router.waiting()).isEqualTo(room * RequestRouter.BATCH_LEASES_MAX);
    router.renew(full, refusals);
    assertThat(refusals.leases).isEqualTo(RequestRouter.BATCH_LEASES_MAX);
    nextAttempt().notFound(IntStream.range(0, RequestRouter.BATCH_LEASES_MAX).toArray());
    router.renew(full, refusals);
    assertThat(refusals.leases).isEqualTo(RequestRouter.BATCH_LEASES_MAX);
  }

  /** Counts leases for which there was no room. */
  private static final class Refusals implements RenewalReply {
    private int leases;

    @Override
    public void answered(int[] positions, long[] ttlMillis) {
      // Whatever the leader says.
    }

    @Override
    public void failed(int[] positions, RequestFailure why) {
      leases += why == RequestFailure.OVERLOADED ? positions.length : 0;
    }
  }

  /** The leader. */
  private final class Remote implements StubLeader {
    @Override
    public void renew(long[] leaseIds, RenewalReply reply) {
      asked.add(new Asked(LongStream.of(leaseIds).boxed().toList(), reply));
    }
  }
}
