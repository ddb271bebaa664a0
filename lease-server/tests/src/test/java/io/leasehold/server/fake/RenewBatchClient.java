package io.leasehold.server.fake;

import static io.leasehold.core.Polling.await;

import io.leasehold.api.v1.RenewBatchRequest;
import io.leasehold.api.v1.RenewBatchResponse;
import io.leasehold.api.v1.RenewalsGrpc;
import java.util.Arrays;
import java.util.stream.LongStream;

/** Drives the client side of one batch renewal stream. */
public final class RenewBatchClient extends ClientStream<RenewBatchRequest, RenewBatchResponse> {
  private long sequence;

  private RenewBatchClient(RenewalsGrpc.RenewalsStub stub, boolean isReading) {
    super(isReading);
    stub.renewBatch(this);
  }

  public static RenewBatchClient open(RenewalsGrpc.RenewalsStub stub) {
    return new RenewBatchClient(stub, true);
  }

  /** Opens a stream whose responses are not read before {@link #read}. */
  public static RenewBatchClient openUnread(RenewalsGrpc.RenewalsStub stub) {
    return new RenewBatchClient(stub, false);
  }

  /** Sends a batch, and returns its sequence number. */
  public long send(long... leaseIds) {
    sequence++;
    write(
        RenewBatchRequest.newBuilder()
            .setSequence(sequence)
            .addAllLeaseIds(Arrays.stream(leaseIds).boxed().toList())
            .build());
    return sequence;
  }

  /** Sends a batch of the leases from one ID to another. */
  public long sendRange(long first, long last) {
    return send(LongStream.rangeClosed(first, last).toArray());
  }

  /** Repeats a batch until no lease is undecided, which some may be on a busy machine. */
  public RenewBatchResponse renewUntilDecided(long... leaseIds) {
    return await().until(() -> renew(leaseIds), answer -> answer.getUndecidedCount() == 0);
  }

  /** Sends a batch and waits for its answer. */
  public RenewBatchResponse renew(long... leaseIds) {
    long sent = send(leaseIds);
    RenewBatchResponse answer = next();
    if (answer.getSequence() != sent) {
      throw new AssertionError("answer to " + answer.getSequence() + " instead of " + sent);
    }
    return answer;
  }
}
