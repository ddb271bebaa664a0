package io.leasehold.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.raft.propose.CommandSize;
import io.leasehold.raft.proto.v1.CommandBatch;
import io.leasehold.raft.proto.v1.CommandRefusals;
import io.leasehold.raft.proto.v1.ForwardGrpc;
import io.leasehold.server.route.LeaderOperations;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.TimeLeft;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Forwards commands, renewals and TTL queries to the member that is believed to lead. Commands have
 * a stream of their own, beside the {@link ForwardStream}, so that no renewal waits behind a large
 * value.
 *
 * <p>All commands that an event loop reads in one iteration go in one message. Their outcomes are
 * in the log; only refusals come back.
 *
 * <p>Any thread. The lock is never held while a refusal is reported.
 */
final class RemoteLeader implements LeaderOperations {
  /** Commands in a batch. */
  private static final int BATCH_MAX = 512;

  /** Bytes of a batch, roughly, unless a single command is larger. */
  private static final int BATCH_BYTES_MAX = 256 * 1024;

  private record Waiting(LoggedCommand command, long term, int bytes) {}

  private final PendingCommands pending;
  private final Executor afterReads;
  private final ForwardObserver observer;
  private final ForwardStream leases;

  /** Commands that wait for the network. {@link PendingCommands} has a limit on them. */
  @GuardedBy("this")
  private final ArrayDeque<Waiting> small = new ArrayDeque<>();

  /** The same for large commands. A lock waits behind at most one batch of them. */
  @GuardedBy("this")
  private final ArrayDeque<Waiting> large = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean wasLastLarge;

  @GuardedBy("this")
  private long lastTerm;

  @GuardedBy("this")
  private boolean isFlushPlanned;

  @GuardedBy("this")
  private @Nullable ClientCallStreamObserver<CommandBatch> requests;

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * @param afterReads runs a task once the calling event loop has read what else has arrived
   */
  RemoteLeader(PendingCommands pending, Executor afterReads, ForwardObserver observer) {
    this.pending = pending;
    this.afterReads = afterReads;
    this.observer = observer;
    this.leases = new ForwardStream(observer);
  }

  void open(Channel channel) {
    leases.open(channel);
    // As in ForwardStream: detach from the call that first needs the stream.
    Context.ROOT.run(
        () -> ForwardGrpc.newStub(channel).withWaitForReady().forwardCommands(new Refusals()));
  }

  synchronized boolean isOpen() {
    return !isClosed && !leases.isClosed();
  }

  /** Ends the streams and everything on them. */
  void close(String why) {
    leases.close(why);
    ClientCallStreamObserver<CommandBatch> toCancel;
    synchronized (this) {
      toCancel = requests;
    }
    ended();
    if (toCancel != null) {
      toCancel.cancel(why, null);
    }
  }

  @Override
  public void renew(long[] leaseIds, RenewalReply reply) {
    leases.renew(leaseIds, reply);
  }

  @Override
  public void remaining(long leaseId, Reply<TimeLeft> reply) {
    leases.remaining(leaseId, reply);
  }

  @Override
  public void append(LoggedCommand command, long term) {
    Waiting added = new Waiting(command, term, CommandSize.of(command).bytes());
    boolean isTaken;
    boolean isFlushDue;
    synchronized (this) {
      isTaken = !isClosed;
      if (isTaken) {
        (added.bytes() < SmallSizes.COMMAND_BYTES ? small : large).add(added);
        lastTerm = Math.max(lastTerm, term);
      }
      isFlushDue = isTaken && !isFlushPlanned;
      isFlushPlanned |= isFlushDue;
    }
    if (!isTaken) {
      pending.refused(command.request().number(), Rejection.NOT_LEADER);
    } else if (isFlushDue) {
      afterReads.execute(this::flush);
    }
  }

  private synchronized void flush() {
    isFlushPlanned = false;
    ClientCallStreamObserver<CommandBatch> to = requests;
    dropAbandoned(small);
    dropAbandoned(large);
    while (to != null && !(small.isEmpty() && large.isEmpty()) && to.isReady()) {
      wasLastLarge = small.isEmpty() || (!wasLastLarge && !large.isEmpty());
      to.onNext(nextBatch(wasLastLarge ? large : small));
    }
  }

  /** Drops commands that have timed out, which no limit counts any more. */
  private void dropAbandoned(ArrayDeque<Waiting> waiting) {
    while (!waiting.isEmpty() && !pending.isOpen(waiting.element().command().request().number())) {
      waiting.remove();
    }
  }

  @GuardedBy("this")
  private CommandBatch nextBatch(ArrayDeque<Waiting> waiting) {
    List<LoggedCommand> commands = new ArrayList<>();
    long term = waiting.element().term();
    long bytes = 0;
    for (Waiting next = waiting.peek(); next != null; next = waiting.peek()) {
      boolean isFull = commands.size() == BATCH_MAX || bytes + next.bytes() > BATCH_BYTES_MAX;
      if (next.term() != term || (isFull && !commands.isEmpty())) {
        break;
      }
      waiting.remove();
      bytes += next.bytes();
      commands.add(next.command());
    }
    observer.batchSent(commands.size());
    return CommandBatch.newBuilder()
        .setTerm(term)
        .setCommands(UnsafeByteOperations.unsafeWrap(EntryCodec.encode(commands)))
        .setOldestRequest(pending.oldest())
        .build();
  }

  private void ended() {
    long term;
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      requests = null;
      small.clear();
      large.clear();
      term = lastTerm;
    }
    pending.streamEnded(term);
  }

  /** Receives the leader's refusals of commands. */
  private final class Refusals implements ClientResponseObserver<CommandBatch, CommandRefusals> {

    @Override
    public void beforeStart(ClientCallStreamObserver<CommandBatch> stream) {
      stream.setOnReadyHandler(RemoteLeader.this::flush);
      boolean isTooLate;
      synchronized (RemoteLeader.this) {
        isTooLate = isClosed;
        requests = isTooLate ? null : stream;
      }
      if (isTooLate) {
        stream.cancel("the stream was closed before it was open", null);
      }
    }

    @Override
    public void onNext(CommandRefusals refusals) {
      refusals.getNotNowList().forEach(number -> pending.refused(number, Rejection.NOT_LEADER));
      // First, because the next list repeats these numbers.
      refusals
          .getNoLeaseMemoryList()
          .forEach(number -> pending.refused(number, Rejection.NO_LEASE_MEMORY));
      refusals.getNoSpaceList().forEach(number -> pending.refused(number, Rejection.NO_SPACE));
    }

    @Override
    public void onError(Throwable cause) {
      ended();
    }

    @Override
    public void onCompleted() {
      ended();
    }
  }
}
