package io.leasehold.server.route;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.fake.StubLeader;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Tests commands that member n1 sends to a leader. The test controls the leader's responses and
 * which entries n1 applies.
 */
final class PendingCommandsTest {
  private static final long MEMBER = 7;
  private static final long START = 8;
  private static final long SECONDS_MAX = 20;

  /** Long enough for some retries. */
  private static final long RETRIES_MILLIS = 200;

  private static final Command GRANT = new Command.Grant(1, 30_000);
  private static final Outcome GRANTED = new Outcome.Granted(1, 30_000);

  private record Sent(LoggedCommand command, long term) {
    long number() {
      return command.request().number();
    }
  }

  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas("n2", "n1", "n3");
  private final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();

  private final PendingCommands pending = new PendingCommands(MEMBER, START);
  private final RequestRouter router = replicas.startRouter("n1", pending, name -> new Remote());

  /** Answers with the outcome or the failure. */
  private CompletableFuture<Object> propose() {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    router.propose(ClientIdentity.NONE, GRANT, Reply.of(answer::complete, answer::complete));
    return answer;
  }

  /** Proposes a command, and returns it as the leader gets it. */
  private Sent send() throws InterruptedException {
    var unused = propose();
    return next();
  }

  private Sent next() throws InterruptedException {
    Sent next = sent.poll(SECONDS_MAX, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private void assertNothingIsSent() throws InterruptedException {
    assertThat(sent.poll(RETRIES_MILLIS, TimeUnit.MILLISECONDS)).isNull();
  }

  private void apply(Sent command) {
    pending.applied(command.term(), List.of(command.command()), List.of(GRANTED));
  }

  private static Object result(CompletableFuture<Object> answer) throws Exception {
    return answer.get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  @Test
  void commandIsAnsweredWhenThisMemberAppliesIt() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent command = next();
    assertThat(command.command().request()).isEqualTo(new RequestId(MEMBER, START, 1));
    assertThat(command.command().command()).isEqualTo(GRANT);
    assertThat(answer).isNotDone();
    apply(command);
    assertThat(answer).isCompletedWithValue(GRANTED);
    assertThat(router.waiting()).isZero();
  }

  @Test
  void entriesOfOtherMembersAndFormerProcessesCompleteNoRequest() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent command = next();
    for (RequestId other : List.of(new RequestId(9, START, 1), new RequestId(MEMBER, 9, 1))) {
      LoggedCommand logged = new LoggedCommand(other, command.command().client(), GRANT);
      pending.applied(command.term(), List.of(logged), List.of(GRANTED));
    }
    assertThat(answer).isNotDone();
  }

  @Test
  void commandIsSentAgainUnderItsIdWhenTheStreamBreaks() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent first = next();
    pending.streamEnded(first.term());
    assertThat(next()).isEqualTo(first);
    apply(first);
    assertThat(answer).isCompletedWithValue(GRANTED);
  }

  @Test
  void refusalOfACommandThatWasSentOnceLeadsToAnotherAttempt() throws Exception {
    pending.refused(send().number(), Rejection.OVERLOADED);
    assertThat(next().number()).isEqualTo(2);
  }

  /** The copy that was not refused may have been appended. */
  @Test
  void refusalOfACommandThatWasSentTwiceIsNotFinal() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent first = next();
    pending.streamEnded(first.term());
    next();
    pending.refused(first.number(), Rejection.NOT_LEADER);
    assertThat(next()).isEqualTo(first);
    apply(first);
    assertThat(answer).isCompletedWithValue(GRANTED);
  }

  @Test
  void entryOfALaterTermShowsThatACommandWasNotApplied() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent first = next();
    replicas.replica("n1").holdApply(true);
    replicas.elect("n3");
    pending.streamEnded(first.term());
    // The new leader is known, but not what the old one appended.
    assertNothingIsSent();
    replicas.replica("n1").holdApply(false);
    Sent second = next();
    assertThat(second.number()).isEqualTo(2);
    assertThat(second.term()).isGreaterThan(first.term());
    apply(second);
    assertThat(answer).isCompletedWithValue(GRANTED);
  }

  @Test
  void commandInTheLastEntryBeforeALaterTermIsAnsweredAndNotRepeated() throws Exception {
    CompletableFuture<Object> answer = propose();
    Sent first = next();
    replicas.replica("n1").holdApply(true);
    replicas.elect("n3");
    apply(first);
    replicas.replica("n1").holdApply(false);
    assertThat(answer).isCompletedWithValue(GRANTED);
    assertNothingIsSent();
  }

  @Test
  void commandThatASnapshotMayHaveSkippedIsNeverSentAgain() throws Exception {
    CompletableFuture<Object> inSnapshot = propose();
    Sent first = next();
    CompletableFuture<Object> behindSnapshot = propose();
    Sent second = next();
    pending.skipped(first.term());
    pending.streamEnded(first.term());
    assertNothingIsSent();
    apply(second);
    assertThat(behindSnapshot).isCompletedWithValue(GRANTED);
    replicas.elect("n3");
    assertThat(result(inSnapshot)).isEqualTo(RequestFailure.UNKNOWN_OUTCOME);
    assertNothingIsSent();
  }

  @Test
  void commandIsNotSentAgainWhileItsAnswerIsOnItsWay() throws Exception {
    CompletableFuture<Object> slowClient = propose();
    long term = next().term();
    CompletableFuture<Object> nextClient = propose();
    next();
    pending.skipped(term);
    pending.streamEnded(term);
    CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    var unused = slowClient.thenRun(mayReturn::join);

    // The first answer blocks the thread that has the second one, while retries go on.
    replicas.cluster().elect("n3");
    try {
      await().until(slowClient::isDone);
      assertNothingIsSent();
      // A deadline that overtakes the answer must not report that nothing was changed.
      replicas.advance(RequestRouter.DEADLINE_NANOS);
      assertThat(result(nextClient)).isEqualTo(RequestFailure.UNKNOWN_OUTCOME);
    } finally {
      mayReturn.complete(null);
    }
  }

  @Test
  void requestThatBeginsAfterASnapshotIsSentAgain() throws Exception {
    pending.skipped(1);
    Sent first = send();
    pending.streamEnded(first.term());
    assertThat(next()).isEqualTo(first);
  }

  @Test
  void atTheDeadlineTheOutcomeIsUnknownUnlessTheLeaderRefused() throws Exception {
    CompletableFuture<Object> waiting = propose();
    next();
    replicas.advance(RequestRouter.DEADLINE_NANOS);
    assertThat(result(waiting)).isEqualTo(RequestFailure.UNKNOWN_OUTCOME);
    replicas.replica("n1").loseLeader();
    CompletableFuture<Object> neverSent = propose();
    replicas.advance(RequestRouter.DEADLINE_NANOS);
    assertThat(result(neverSent)).isEqualTo(RequestFailure.NO_LEADER);
    assertNothingIsSent();
  }

  /** Its client may have given up, and written something else through another member. */
  @Test
  void retryAfterAPauseWaitsForPendingCancellations() throws Exception {
    AtomicBoolean isGivenUp = new AtomicBoolean();
    CompletableFuture<Object> withReset = new CompletableFuture<>();
    router.propose(
        ClientIdentity.MEMBER,
        GRANT,
        Reply.of(withReset::complete, withReset::complete, isGivenUp::get));
    Sent first = next();
    Sent second = send();
    replicas.advance(TimeUnit.SECONDS.toNanos(1));
    pending.refused(first.number(), Rejection.OVERLOADED);
    pending.refused(second.number(), Rejection.OVERLOADED);
    assertNothingIsSent();
    isGivenUp.set(true);
    assertThat(result(withReset)).isEqualTo(RequestFailure.TIMED_OUT);
    assertThat(next().number()).isEqualTo(3);
    assertNothingIsSent();
  }

  @Test
  void noSpaceRejectionIsReturnedToTheCaller() throws Exception {
    CompletableFuture<Object> answer = propose();
    pending.refused(next().number(), Rejection.NO_SPACE);
    assertThat(result(answer)).isInstanceOf(Outcome.KeysRefused.class);
    assertThat(((Outcome.KeysRefused) answer.join()).why()).isEqualTo(KeyRefusal.NO_SPACE);
  }

  @Test
  void commandsInFlightAreBounded() throws Exception {
    for (int i = 0; i < PendingCommands.ATTEMPTS_MAX; i++) {
      var unused = propose();
    }
    CompletableFuture<Object> further = propose();
    Sent first = next();
    await().until(() -> sent.size() == PendingCommands.ATTEMPTS_MAX - 1);
    assertThat(router.waiting()).isEqualTo(PendingCommands.ATTEMPTS_MAX + 1);
    apply(first);
    await().until(() -> sent.size() == PendingCommands.ATTEMPTS_MAX);
    assertThat(further).isNotDone();
  }

  @Test
  void commandThatWaitsForRoomIsNotOvertaken() throws Exception {
    for (int i = 0; i < PendingCommands.ATTEMPTS_MAX; i++) {
      var unused = propose();
    }
    await().until(() -> sent.size() == PendingCommands.ATTEMPTS_MAX);
    Command waiting = new Command.Grant(2, 30_000);
    Command later = new Command.Grant(3, 30_000);
    router.propose(ClientIdentity.NONE, waiting, Reply.of(outcome -> {}, why -> {}));
    Sent first = next();
    Sent second = next();
    sent.clear();
    apply(first);
    router.propose(ClientIdentity.NONE, later, Reply.of(outcome -> {}, why -> {}));
    assertThat(next().command().command()).isEqualTo(waiting);
    assertNothingIsSent();
    apply(second);
    assertThat(next().command().command()).isEqualTo(later);
  }

  @Test
  void failingReplyDoesNotBlockOtherReplies() throws Exception {
    router.propose(
        ClientIdentity.NONE,
        GRANT,
        Reply.of(
            outcome -> {
              throw new IllegalStateException("a test says so");
            },
            why -> {}));
    Sent first = next();
    CompletableFuture<Object> answer = propose();
    Sent second = next();
    pending.applied(
        first.term(), List.of(first.command(), second.command()), List.of(GRANTED, GRANTED));
    assertThat(answer).isCompletedWithValue(GRANTED);
  }

  @Test
  void oldestAdvancesOnlyPastDecidedCommands() throws Exception {
    assertThat(pending.oldest()).isEqualTo(1);
    Sent first = send();
    Sent second = send();
    assertThat(pending.oldest()).isEqualTo(1);
    apply(second);
    assertThat(pending.oldest()).isEqualTo(1);
    apply(first);
    assertThat(pending.oldest()).isEqualTo(3);
  }

  /** The leader. */
  private final class Remote implements StubLeader {

    @Override
    public void append(LoggedCommand command, long term) {
      sent.add(new Sent(command, term));
    }
  }
}
