package io.leasehold.server.route;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.raft.propose.CommandSize;

/** Sends one command to the leader when {@link PendingCommands} allows it. Any thread. */
final class CommandRequest extends RoutedRequest {
  final ClientIdentity client;
  final Command command;
  private final PendingCommands pending;
  private final Reply<Outcome> reply;
  private final int weight;
  private final long beganNanos;

  /* The state, and the number and term of the last attempt. Only PendingCommands uses them. */
  CommandState state = CommandState.READY;
  long number;
  long term;

  CommandRequest(
      RequestRouter router,
      PendingCommands pending,
      long deadlineNanos,
      ClientIdentity client,
      Command command,
      Reply<Outcome> reply) {
    super(router, deadlineNanos);
    this.pending = pending;
    this.client = client;
    this.command = command;
    this.reply = reply;
    this.weight = 1 + CommandSize.of(command).bytes() / RequestRouter.REQUEST_BYTES;
    this.beganNanos = router.nanoTime();
  }

  @Override
  int weight() {
    return weight;
  }

  @Override
  void attempt(LeaderOperations leader, long leaderTerm) {
    if (pending.enqueue(this)) {
      router.retrySoon();
      return;
    }
    // A client that has given up may have written something else through another member.
    LoggedCommand sent = router.mayMissReset(beganNanos) ? null : pending.send(this, leaderTerm);
    if (sent == null) {
      park();
    } else {
      leader.append(sent, leaderTerm);
    }
  }

  /** Answers with the outcome of the command's log entry. */
  void answer(Outcome outcome) {
    if (tryComplete()) {
      reply.answered(outcome);
    }
  }

  /** Answers as under the NOSPACE alarm. */
  void answerNoSpace() {
    answer(new Outcome.KeysRefused(KeyRefusal.NO_SPACE, router.revision()));
  }

  @Override
  boolean isGivenUp() {
    return reply.isGivenUp();
  }

  @Override
  void fail(RequestFailure failure) {
    boolean mayBeApplied = pending.abandon(this);
    boolean isOverdue = failure == RequestFailure.TIMED_OUT || failure == RequestFailure.NO_LEADER;
    reply.failed(mayBeApplied && isOverdue ? RequestFailure.UNKNOWN_OUTCOME : failure);
  }
}
