package io.leasehold.raft.jraft.rpc;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests member b, which is in term 4. */
class PreVoteTieBreakerTest {
  private static final RequestVoteResponse GRANT = response(4, true);
  private static final RequestVoteResponse REFUSAL = response(4, false);

  private final AtomicLong nanos = new AtomicLong(-1_000_000_000);
  private final PreVoteTieBreaker tieBreaker = new PreVoteTieBreaker(nanos::get, 1000);
  private final List<Object> received = new CopyOnWriteArrayList<>();

  @ParameterizedTest
  @CsvSource({"a:1, false", "c:1, true"})
  void onlyTheFirstAddressCampaignsWhenPreVotesCross(String rival, boolean campaigns) {
    InvokeCallback own = request();

    assertThat(tieBreaker.answer(preVote(rival, "b:1"), () -> GRANT)).isEqualTo(GRANT);
    passMillis(5000);
    own.complete(GRANT, null);

    assertThat(received).containsExactly(response(4, campaigns));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "199, false", "200, true"})
  void memberYieldsForAFifthOfTheElectionTimeout(long millis, boolean campaigns) {
    var unused = tieBreaker.answer(preVote("a:1", "b:1"), () -> GRANT);
    passMillis(millis);

    request().complete(GRANT, null);

    assertThat(received).containsExactly(response(4, campaigns));
  }

  @ParameterizedTest
  @CsvSource({"4, false", "5, true"})
  void memberDoesNotYieldIfItsAnswerStopsTheRival(long term, boolean isGranted) {
    InvokeCallback own = request();

    var unused = tieBreaker.answer(preVote("a:1", "b:1"), () -> response(term, isGranted));
    own.complete(GRANT, null);

    assertThat(received).containsExactly(GRANT);
  }

  /** The rivals may keep asking because they cannot reach a majority. */
  @ParameterizedTest
  @CsvSource({"a:1, 5, true", "a:2, 5, true", "a:1, 6, false"})
  void memberYieldsOncePerTerm(String nextRival, long nextTerm, boolean campaigns) {
    var unused = tieBreaker.answer(preVote("a:1", "b:1"), () -> GRANT);
    passMillis(1000);
    InvokeCallback own = request();

    unused =
        tieBreaker.answer(
            preVote(nextRival, "b:1").toBuilder().setTerm(nextTerm).build(), () -> GRANT);
    own.complete(GRANT, null);

    assertThat(received).containsExactly(response(4, campaigns));
  }

  @Test
  void refusalsLaterTermsAndFailuresArePassedOn() {
    RemotingException failure = new RemotingException("not connected");

    request().complete(REFUSAL, null);
    var unused = tieBreaker.answer(preVote("a:1", "b:1"), () -> GRANT);
    request().complete(response(5, true), null);
    request().complete(null, failure);

    assertThat(received).containsExactly(REFUSAL, response(5, true), failure);
  }

  @Test
  void grantThatArrivesDuringADecisionWaitsForIt() throws InterruptedException {
    InvokeCallback own = request();
    Thread arrival = new Thread(() -> own.complete(GRANT, null));

    var unused =
        tieBreaker.answer(
            preVote("a:1", "b:1"),
            () -> {
              arrival.start();
              await("the grant waits or is counted")
                  .until(() -> arrival.getState() == Thread.State.BLOCKED || !arrival.isAlive());
              return GRANT;
            });
    arrival.join();

    assertThat(received).containsExactly(REFUSAL);
  }

  private InvokeCallback request() {
    return tieBreaker.requested(
        preVote("b:1", "a:1"), (result, error) -> received.add(error == null ? result : error));
  }

  private void passMillis(long millis) {
    nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private static RequestVoteRequest preVote(String from, String to) {
    return RequestVoteRequest.newBuilder()
        .setGroupId("test")
        .setServerId(from)
        .setPeerId(to)
        .setTerm(5)
        .setLastLogIndex(9)
        .setLastLogTerm(4)
        .setPreVote(true)
        .build();
  }

  private static RequestVoteResponse response(long term, boolean isGranted) {
    return RequestVoteResponse.newBuilder().setTerm(term).setGranted(isGranted).build();
  }
}
