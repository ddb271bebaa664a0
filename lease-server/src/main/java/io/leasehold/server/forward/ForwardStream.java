package io.leasehold.server.forward;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.leasehold.raft.proto.v1.ForwardAnswers;
import io.leasehold.raft.proto.v1.ForwardGrpc;
import io.leasehold.raft.proto.v1.ForwardRequests;
import io.leasehold.server.route.RenewalReply;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.TimeLeft;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Forwards renewals and time-to-live queries to one member in batches.
 *
 * <p>With few batches in flight, a request is sent at once. Otherwise it joins the next batch,
 * which is sent when the leader has accepted one. When the stream ends, unanswered requests fail
 * and are retried elsewhere.
 *
 * <p>Any thread. The lock is never held while a response is delivered.
 */
final class ForwardStream {
  /**
   * Maximum batches sent but not yet accepted. Two keep the leader busy during a round trip; more
   * would make each smaller.
   */
  private static final int BATCHES_ON_THE_WAY_MAX = 2;

  /** Requests in a batch: some 50 KB, which the leader serves in a millisecond. */
  private static final int BATCH_MAX = 4096;

  /** Maximum in-flight requests, counting each lease. Further requests wait at the router. */
  private static final int OUTSTANDING_MAX = 1 << 18;

  /**
   * A correlation number combines a request group's slot and a position in that group. Slots are
   * reused last-in first-out, so the numbers stay short on the wire.
   */
  private static final int POSITION_BITS =
      Integer.SIZE - Integer.numberOfLeadingZeros(RequestRouter.BATCH_LEASES_MAX - 1);

  private final ForwardObserver observer;

  @GuardedBy("this")
  private final InFlightRequests<PendingAnswers> outstanding =
      new InFlightRequests<>(OUTSTANDING_MAX);

  @GuardedBy("this")
  private int outstandingSize;

  @GuardedBy("this")
  private ForwardRequests.Builder batch = ForwardRequests.newBuilder();

  @GuardedBy("this")
  private int batchSize;

  @GuardedBy("this")
  private int batchesOnTheWay;

  @GuardedBy("this")
  private @Nullable ClientCallStreamObserver<ForwardRequests> requests;

  @GuardedBy("this")
  private boolean isClosed;

  ForwardStream(ForwardObserver observer) {
    this.observer = observer;
  }

  void open(Channel channel) {
    // Detach from the client call that first needs the stream, or it would be cancelled when that
    // call ends.
    Context.ROOT.run(() -> ForwardGrpc.newStub(channel).withWaitForReady().forward(new Answers()));
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  /** Ends the stream and everything on it. */
  void close(String why) {
    ClientCallStreamObserver<ForwardRequests> toCancel;
    synchronized (this) {
      toCancel = requests;
    }
    giveUp();
    if (toCancel != null) {
      toCancel.cancel(why, null);
    }
  }

  void renew(long[] leaseIds, RenewalReply reply) {
    PendingAnswers.Renewals pending = new PendingAnswers.Renewals(leaseIds.length, reply);
    boolean isTaken;
    synchronized (this) {
      if (batchSize > 0 && batchSize + leaseIds.length > BATCH_MAX) {
        send();
      }
      long correlation = add(pending);
      isTaken = correlation >= 0;
      if (isTaken) {
        for (int i = 0; i < leaseIds.length; i++) {
          batch.addRenewCorrelations(correlation + i).addRenewLeaseIds(leaseIds[i]);
        }
        sendIfDue();
      }
    }
    if (!isTaken) {
      pending.lost();
    }
  }

  void remaining(long leaseId, Reply<TimeLeft> reply) {
    PendingAnswers.Remaining pending = new PendingAnswers.Remaining(reply);
    boolean isTaken;
    synchronized (this) {
      long correlation = add(pending);
      isTaken = correlation >= 0;
      if (isTaken) {
        batch.addRemainingCorrelations(correlation).addRemainingLeaseIds(leaseId);
        sendIfDue();
      }
    }
    if (!isTaken) {
      pending.lost();
    }
  }

  /** Returns the correlation number of the first position, or -1 when there is no room. */
  @GuardedBy("this")
  private long add(PendingAnswers pending) {
    boolean hasRoom = !isClosed && outstandingSize + pending.size() <= OUTSTANDING_MAX;
    int slot = hasRoom ? outstanding.add(pending) : -1;
    if (slot < 0) {
      return -1;
    }
    outstandingSize += pending.size();
    batchSize += pending.size();
    return correlation(slot, 0);
  }

  static long correlation(int slot, int position) {
    return ((long) slot << POSITION_BITS) | position;
  }

  static long slot(long correlation) {
    return correlation >>> POSITION_BITS;
  }

  static int position(long correlation) {
    return (int) correlation & ((1 << POSITION_BITS) - 1);
  }

  @GuardedBy("this")
  private void sendIfDue() {
    ClientCallStreamObserver<ForwardRequests> to = requests;
    if (to == null || batchSize == 0) {
      return;
    }
    boolean isFull = batchSize >= BATCH_MAX;
    if (isFull || (batchesOnTheWay < BATCHES_ON_THE_WAY_MAX && to.isReady())) {
      send();
    }
  }

  /** Sends the current batch, if the stream is still open. */
  @GuardedBy("this")
  private void send() {
    ClientCallStreamObserver<ForwardRequests> to = requests;
    if (to == null) {
      return;
    }
    observer.batchSent(batchSize);
    ForwardRequests message = batch.build();
    batch = ForwardRequests.newBuilder();
    batchSize = 0;
    batchesOnTheWay++;
    to.onNext(message);
  }

  private void giveUp() {
    List<PendingAnswers> all;
    synchronized (this) {
      isClosed = true;
      requests = null;
      all = outstanding.removeAll();
      outstandingSize = 0;
      batchSize = 0;
      batch = ForwardRequests.newBuilder();
    }
    all.forEach(PendingAnswers::lost);
  }

  /** Receives the leader's responses. */
  private final class Answers implements ClientResponseObserver<ForwardRequests, ForwardAnswers> {

    @Override
    public void beforeStart(ClientCallStreamObserver<ForwardRequests> stream) {
      stream.setOnReadyHandler(
          () -> {
            synchronized (ForwardStream.this) {
              sendIfDue();
            }
          });
      boolean isTooLate;
      synchronized (ForwardStream.this) {
        isTooLate = isClosed;
        requests = isTooLate ? null : stream;
      }
      if (isTooLate) {
        stream.cancel("the stream was closed before it was established", null);
      }
    }

    @Override
    public void onNext(ForwardAnswers answers) {
      int renewals = answers.getRenewCorrelationsCount();
      int remainings = answers.getRemainingCorrelationsCount();
      @Nullable PendingAnswers[] answered = new @Nullable PendingAnswers[renewals + remainings];
      synchronized (ForwardStream.this) {
        int n = 0;
        for (int i = 0; i < renewals; i++) {
          answered[n++] = take(answers.getRenewCorrelations(i));
        }
        for (int i = 0; i < remainings; i++) {
          answered[n++] = take(answers.getRemainingCorrelations(i));
        }
        batchesOnTheWay = Math.max(0, batchesOnTheWay - answers.getBatchesTaken());
        sendIfDue();
      }
      answerRenewals(answers, answered);
      for (int i = 0; i < remainings; i++) {
        if (answered[renewals + i] instanceof PendingAnswers.Remaining remaining) {
          remaining.answer(answers.getRemainingMillis(i), answers.getGrantedTtlMillis(i));
        }
      }
    }

    /** Returns the request group awaiting a response, and removes it on its last response. */
    @GuardedBy("ForwardStream.this")
    private @Nullable PendingAnswers take(long correlation) {
      long slot = slot(correlation);
      PendingAnswers pending = outstanding.get(slot);
      if (pending == null || !pending.takeNote(position(correlation))) {
        return null;
      }
      outstandingSize--;
      if (pending.isAnswered()) {
        outstanding.remove(slot);
      }
      return pending;
    }

    /** Delivers adjacent responses of the same request group together. */
    @SuppressWarnings("ReferenceEquality") // each is one message that was sent
    private void answerRenewals(ForwardAnswers answers, @Nullable PendingAnswers[] answered) {
      int count = answers.getRenewCorrelationsCount();
      for (int from = 0; from < count; ) {
        PendingAnswers pending = answered[from];
        int to = from + 1;
        while (to < count && answered[to] == pending) {
          to++;
        }
        if (pending instanceof PendingAnswers.Renewals renewals) {
          renewals.answer(answers, from, to);
        }
        from = to;
      }
    }

    @Override
    public void onError(Throwable cause) {
      giveUp();
    }

    @Override
    public void onCompleted() {
      giveUp();
    }
  }
}
