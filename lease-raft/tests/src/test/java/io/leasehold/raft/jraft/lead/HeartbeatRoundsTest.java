package io.leasehold.raft.jraft.lead;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.jraft.lead.HeartbeatRounds.UNPROVEN;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import io.leasehold.raft.jraft.FakeReplicatorGroup;
import io.leasehold.raft.jraft.lead.HeartbeatRounds.Electorate;
import io.leasehold.raft.leaderlease.LeaderLease.Round;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class HeartbeatRoundsTest {
  private static final long TERM = 5;

  private static final int LONG_MILLIS = 3_600_000;

  @AutoClose("shutdownNow")
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

  private final FakeReplicatorGroup group = new FakeReplicatorGroup();
  private final List<Long> results = new ArrayList<>();
  private final ArrayDeque<Runnable> held = new ArrayDeque<>();
  private boolean holds;
  private long ledTerm = TERM;
  private long begunNanos;
  private List<Electorate> electorates = List.of();
  private final HeartbeatRounds rounds =
      new HeartbeatRounds(
          this::beginning,
          () -> electorates,
          group.replicators(),
          this::execute,
          timer,
          LONG_MILLIS);

  @Test
  void answerThatNeverComesDoesNotKeepTheNextRoundFromBeginning() {
    HeartbeatRounds impatient =
        new HeartbeatRounds(
            this::beginning, () -> electorates, group.replicators(), this::execute, timer, 1);
    electorates = List.of(new Electorate(List.of(new PeerId("127.0.0.1", 1)), true));
    AtomicLong result = new AtomicLong();
    impatient.join(round -> result.set(round.term()));
    await("the round is over").until(() -> result.get() == UNPROVEN);
    impatient.join(round -> result.set(round.term()));
    assertThat(group.sent()).hasSize(2);
  }

  @Test
  void oneOfTwoFollowersIsEnough() {
    begin(2, true);
    rounds.join(this::note);
    assertThat(results).isEmpty();
    answer(true, TERM);
    assertThat(results).containsExactly(TERM);
    answer(true, TERM);
    assertThat(results).containsExactly(TERM);
  }

  @Test
  void roundFailsIfAMajorityRejects() {
    begin(2, true);
    rounds.join(this::note);
    answer(false, TERM);
    answer(false, TERM);
    assertThat(results).containsExactly(UNPROVEN);
  }

  @Test
  void roundNeedsTwoOfFourFollowersEvenIfResponsesInterleave() {
    begin(4, true);
    rounds.join(this::note);
    // JRaft hands answers over in two steps: here the steps of a success and a refusal interleave.
    RpcResponseClosure<AppendEntriesResponse> first = group.nextAnswer();
    RpcResponseClosure<AppendEntriesResponse> second = group.nextAnswer();
    second.setResponse(response(false, TERM + 1));
    first.setResponse(response(true, TERM));
    first.run(Status.OK());
    second.run(Status.OK());
    assertThat(results).isEmpty();
    answer(true, TERM);
    assertThat(results).containsExactly(TERM);
  }

  @Test
  void responseFromAnotherTermIsIgnored() {
    begin(2, true);
    rounds.join(this::note);
    answer(true, TERM + 1);
    assertThat(results).isEmpty();
    group.nextAnswer().run(new Status(RaftError.EHOSTDOWN, "down"));
    assertThat(results).containsExactly(UNPROVEN);
  }

  @Test
  void nonVotingLeaderDoesNotCountItself() {
    begin(2, false);
    rounds.join(this::note);
    answer(true, TERM);
    assertThat(results).isEmpty();
    answer(true, TERM);
    assertThat(results).containsExactly(TERM);
  }

  /** The leader A changes {A,B,C} to {A,B,X}: A and C do not meet B and X. */
  @Test
  void whileVotersChangeBothMajoritiesMustAnswer() {
    PeerId b = new PeerId("127.0.0.1", 1);
    PeerId c = new PeerId("127.0.0.1", 2);
    PeerId x = new PeerId("127.0.0.1", 3);
    electorates = List.of(new Electorate(List.of(b, c), true), new Electorate(List.of(b, x), true));
    rounds.join(this::note);
    assertThat(group.sent()).containsExactly(b, c, x);
    answer(false, TERM); // b
    answer(true, TERM); // c
    assertThat(results).isEmpty();
    answer(true, TERM); // x
    assertThat(results).containsExactly(TERM);
    rounds.join(this::note);
    answer(false, TERM);
    answer(true, TERM);
    answer(false, TERM);
    assertThat(results).containsExactly(TERM, UNPROVEN);
  }

  @Test
  void singleVoterConfirmsLeadershipAtOnce() {
    begin(0, true);
    rounds.join(this::note);
    assertThat(results).containsExactly(TERM);
  }

  @Test
  void roundFailsOnANonLeader() {
    begin(2, true);
    ledTerm = UNPROVEN;
    rounds.join(this::note);
    assertThat(results).containsExactly(UNPROVEN);
    assertThat(group.sent()).isEmpty();
  }

  @Test
  void blockedReplicatorBlocksOnlyOneThread() {
    begin(1, true);
    holds = true;
    rounds.join(this::note);
    assertThat(held).hasSize(1);
    rounds.join(this::note);
    assertThat(held).hasSize(1);
    holds = false;
    held.remove().run();
    answer(false, TERM);
    answer(true, TERM);
    assertThat(results).containsExactly(UNPROVEN, TERM);
  }

  @Test
  void failedSendCountsAsAMissingResponse() {
    begin(2, true);
    group.failNext();
    rounds.join(this::note);
    assertThat(group.sent()).hasSize(1);
    assertThat(results).isEmpty();
    answer(true, TERM);
    assertThat(results).containsExactly(TERM);
  }

  @Test
  void roundOfAWaitingCallBeginsWhenTheOneBeforeIsOver() {
    begin(1, true);
    List<Round> ended = new ArrayList<>();
    rounds.join(ended::add);
    rounds.join(ended::add);
    begunNanos = 7;
    answer(true, TERM);
    answer(true, TERM);
    assertThat(ended).extracting(Round::sentNanos).containsExactly(0L, 7L);
  }

  private Round beginning() {
    return new Round(ledTerm, begunNanos, 0);
  }

  private void note(Round round) {
    results.add(round.term());
  }

  private void begin(int others, boolean isOwnIncluded) {
    List<PeerId> peers =
        IntStream.rangeClosed(1, others).mapToObj(port -> new PeerId("127.0.0.1", port)).toList();
    electorates = List.of(new Electorate(peers, isOwnIncluded));
  }

  private void answer(boolean isSuccess, long term) {
    RpcResponseClosure<AppendEntriesResponse> answer = group.nextAnswer();
    answer.setResponse(response(isSuccess, term));
    answer.run(Status.OK());
  }

  private static AppendEntriesResponse response(boolean isSuccess, long term) {
    return AppendEntriesResponse.newBuilder().setSuccess(isSuccess).setTerm(term).build();
  }

  private void execute(Runnable task) {
    if (holds) {
      held.add(task);
    } else {
      task.run();
    }
  }
}
