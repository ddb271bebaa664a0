package io.leasehold.server.forward;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.CommandBatch;
import io.leasehold.raft.proto.v1.CommandRefusals;
import io.leasehold.raft.proto.v1.ForwardAnswers;
import io.leasehold.raft.proto.v1.ForwardGrpc;
import io.leasehold.raft.proto.v1.ForwardRequests;
import io.leasehold.raft.proto.v1.ListLeasesPart;
import io.leasehold.raft.proto.v1.ListLeasesRequest;
import io.leasehold.server.route.LeaseOrder;
import io.leasehold.server.route.LocalLeader;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Serves the requests that followers forward to the leader. A member that does not lead, or is not
 * yet promoted, refuses; the follower retries.
 *
 * <p>Runs on the thread that read the message; later responses are batched and sent by the
 * executor.
 */
public final class ForwardService extends ForwardGrpc.ForwardImplBase {
  /** Leases in one part of a list: half a megabyte. */
  private static final int LISTED_MAX = 1 << 16;

  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final LocalLeader leader;
  private final Executor answerExecutor;
  private final Executor listExecutor;
  private final ForwardObserver observer;
  private final CommandDeduplicator commands = new CommandDeduplicator();

  /**
   * @param leaseClock measures lease lifetimes
   * @param proposalObserver receives each command's outcome
   * @param answerExecutor sends answers
   * @param listExecutor lists all leases, one list at a time
   */
  public ForwardService(
      ReplicatedLog log,
      ReplicatedState state,
      NanoClock leaseClock,
      Consumer<ProposalResult> proposalObserver,
      Executor answerExecutor,
      Executor listExecutor,
      ForwardObserver observer) {
    this.log = log;
    this.state = state;
    this.leader = new LocalLeader(log, state, leaseClock, proposalObserver, commands::refused);
    this.answerExecutor = answerExecutor;
    this.listExecutor = listExecutor;
    this.observer = observer;
  }

  @Override
  public StreamObserver<ForwardRequests> forward(StreamObserver<ForwardAnswers> answers) {
    AnswerQueue<ForwardAnswers> queue = queue(answers);
    ForwardedLeaseRequests batches = new ForwardedLeaseRequests(leader, queue);
    return new Requests<>(
        queue,
        requests -> {
          observer.batchReceived(
              requests.getRenewCorrelationsCount() + requests.getRemainingCorrelationsCount());
          batches.serve(requests);
        });
  }

  @Override
  public StreamObserver<CommandBatch> forwardCommands(StreamObserver<CommandRefusals> refusals) {
    AnswerQueue<CommandRefusals> queue = queue(refusals);
    return new Requests<>(
        queue,
        batch -> {
          observer.batchReceived(commands.append(batch, queue, leader));
        });
  }

  private <T extends Message> AnswerQueue<T> queue(StreamObserver<T> answers) {
    return new AnswerQueue<>((ServerCallStreamObserver<T>) answers, answerExecutor);
  }

  /** Reads what one follower sends on one stream. */
  private record Requests<T>(AnswerQueue<?> answers, Consumer<T> served)
      implements StreamObserver<T> {
    @Override
    public void onNext(T requests) {
      served.accept(requests);
    }

    @Override
    public void onError(Throwable cause) {
      answers.close();
    }

    @Override
    public void onCompleted() {
      answers.complete();
    }
  }

  @Override
  public void listLeases(
      ListLeasesRequest request, StreamObserver<ListLeasesPart> observerOfParts) {
    ServerCallStreamObserver<ListLeasesPart> parts =
        (ServerCallStreamObserver<ListLeasesPart>) observerOfParts;
    // Without a handler, sending to a member that cancelled would throw.
    parts.setOnCancelHandler(() -> {});
    listExecutor.execute(() -> list(parts));
  }

  private void list(ServerCallStreamObserver<ListLeasesPart> parts) {
    if (parts.isCancelled()) {
      return;
    }
    if (log.lessor() == null) {
      parts.onError(Status.UNAVAILABLE.withDescription("not the leader").asRuntimeException());
      return;
    }
    long[] ids = LeaseOrder.byTimeLeft(state.leases());
    for (int from = 0; from < ids.length; from += LISTED_MAX) {
      ListLeasesPart.Builder part = ListLeasesPart.newBuilder();
      for (int i = from; i < Math.min(ids.length, from + LISTED_MAX); i++) {
        part.addLeaseIds(ids[i]);
      }
      parts.onNext(part.build());
    }
    parts.onCompleted();
  }
}
