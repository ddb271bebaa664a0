package io.leasehold.server.route;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.raft.propose.CommandSize;

/** Sends one command to the leader when {@link PendingCommands} allows it. Any thread. */
final class CommandRequest extends RoutedRequest {
  /** The time for a byte to reach the leader and to return in the log, at 0.5 Mbit/s. */
  private static final long TRANSIT_NANOS_PER_BYTE = 32_000;

  final ClientIdentity client;
  final Command command;
  private final PendingCommands pending;
  private final Reply<Outcome> reply;
  private final int weight;
  private final long beganNanos;

  /* The last progress of large commands. Only the router's scheduler changes them. */
  private long largeApplied;
  private long progressNanos;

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
    this.progressNanos = beganNanos;
    this.largeApplied = pending.largeApplied();
  }

  @Override
  int weight() {
    return weight;
  }

  @Override
  boolean isLarge() {
    return weight > SmallSizes.COMMAND_BYTES / RequestRouter.REQUEST_BYTES;
  }

  /**
   * A large command gets time for its size, and gets it anew whenever an earlier one is applied.
   */
  @Override
  boolean mayBeInTransit(long nowNanos) {
    if (!isLarge() || isGivenUp() || !pending.isOnItsWay(this)) {
      return false;
    }
    long applied = pending.largeApplied();
    if (applied != largeApplied) {
      largeApplied = applied;
      progressNanos = nowNanos;
    }
    return nowNanos - progressNanos
        < RequestRouter.DEADLINE_NANOS
            + TRANSIT_NANOS_PER_BYTE * RequestRouter.REQUEST_BYTES * weight;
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

  /** Answers that the leader lacks disk space, as under the NOSPACE alarm, or memory. */
  void answerNoRoom(Rejection why) {
    KeyRefusal refusal =
        why == Rejection.NO_SPACE ? KeyRefusal.NO_SPACE : KeyRefusal.NO_LEASE_MEMORY;
    answer(new Outcome.KeysRefused(refusal, router.revision()));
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
