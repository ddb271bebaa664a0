package io.leasehold.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.metrics.KeyMetrics.Call;
import io.leasehold.server.metrics.KeyMetrics.Result;

/**
 * Answers one call of etcd's KV service, and records its result and latency in the metrics. Any
 * thread.
 */
public final class KeyAnswer<T> extends UnaryAnswer<T> {
  private final Call call;
  private final KeyMetrics metrics;

  private final long startNanos;
  private final AnswerShare share = AnswerShare.current();

  public KeyAnswer(StreamObserver<T> observer, Call call, KeyMetrics metrics) {
    super(observer);
    this.call = call;
    this.metrics = metrics;

    this.startNanos = metrics.nanoTime();
  }

  @Override
  public void send(T message) {
    if (share.admit(((MessageLite) message).getSerializedSize())) {
      share.whenDelivered(code -> count(code == Status.Code.OK ? Result.ANSWERED : Result.FAILED));
      super.send(message);
    } else {
      fail(AnswerLimiter.refusal(share));
    }
  }

  public AnswerShare share() {
    return share;
  }

  @Override
  public void refuse(EtcdError error) {
    count(Result.REFUSED);
    super.refuse(error);
  }

  @Override
  public void fail(EtcdError error) {
    count(Result.FAILED);
    super.fail(error);
  }

  private void count(Result result) {
    metrics.answered(call, result, startNanos);
  }
}
