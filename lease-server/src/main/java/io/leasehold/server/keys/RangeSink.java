package io.leasehold.server.keys;

import io.grpc.stub.ServerCallStreamObserver;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RangeStreamResponse;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.FramedAnswer;
import io.leasehold.server.call.KeyAnswer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends the parts of one range to its client. One thread at a time. */
interface RangeSink {
  /** Returns whether {@link #begin} must come before the first part. */
  default boolean needsLength() {
    return false;
  }

  /** Takes the length of all parts together. Returns false if it has ended the call instead. */
  default boolean begin(long bytes) {
    return true;
  }

  /** Completes when the client can take another part; exceptionally if it is gone. */
  CompletableFuture<Void> send(RangeResponse part, boolean isLast);

  void fail(EtcdError why);

  boolean isGivenUp();

  /** Returns whether the client has received any bytes within this time. */
  boolean hasReadWithin(Duration time);

  /** Returns a value that is equal for the calls of one connection. */
  Object connection();

  /** Sends each part as a message of RangeStream. Create it before the service method returns. */
  final class Messages implements RangeSink {
    private final ServerCallStreamObserver<RangeStreamResponse> call;
    private final KeyAnswer<RangeStreamResponse> answer;
    private final @Nullable FramedAnswer frames = FramedAnswer.current();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile CompletableFuture<Void> ready = new CompletableFuture<>();

    Messages(
        ServerCallStreamObserver<RangeStreamResponse> call, KeyAnswer<RangeStreamResponse> answer) {
      this.call = call;
      this.answer = answer;
      call.setOnReadyHandler(this::check);
      call.setOnCancelHandler(this::check);
      call.setOnCloseHandler(() -> closed.complete(null));
    }

    private void check() {
      CompletableFuture<Void> awaited = ready;
      if (call.isCancelled()) {
        awaited.cancel(false);
        closed.cancel(false);
      } else if (call.isReady()) {
        awaited.complete(null);
      }
    }

    @Override
    public CompletableFuture<Void> send(RangeResponse part, boolean isLast) {
      RangeStreamResponse message = RangeStreamResponse.newBuilder().setRangeResponse(part).build();
      if (isLast) {
        answer.send(message);
        return closed;
      }
      call.onNext(message);
      ready = new CompletableFuture<>();
      check();
      return ready;
    }

    @Override
    public void fail(EtcdError why) {
      if (why == EtcdError.TIMED_OUT) {
        // A status would wait behind the unread part, which would stay in memory.
        answer.share().abort();
      } else {
        answer.fail(why);
      }
    }

    @Override
    public Object connection() {
      return frames == null ? call : frames.connection();
    }

    @Override
    public boolean hasReadWithin(Duration time) {
      return answer.share().idleSeconds() < time.toSeconds();
    }

    @Override
    public boolean isGivenUp() {
      return answer.isGivenUp();
    }
  }

  /**
   * Sends all parts as the one message of Range. Protobuf reads messages that follow each other as
   * one.
   */
  final class Frames implements RangeSink {
    private final FramedAnswer frames;
    private final KeyAnswer<RangeResponse> answer;
    private final Runnable tooLarge;
    private boolean hasBegun;

    Frames(FramedAnswer frames, KeyAnswer<RangeResponse> answer, Runnable tooLarge) {
      this.frames = frames;
      this.answer = answer;
      this.tooLarge = tooLarge;
    }

    @Override
    public Object connection() {
      return frames.connection();
    }

    @Override
    public boolean needsLength() {
      return !hasBegun;
    }

    @Override
    public boolean begin(long bytes) {
      if (bytes > Integer.MAX_VALUE) {
        tooLarge.run();
        return false;
      }
      hasBegun = true;
      return frames.begin((int) bytes, () -> answer.send(RangeResponse.getDefaultInstance()));
    }

    @Override
    public CompletableFuture<Void> send(RangeResponse part, boolean isLast) {
      return frames.write(part, isLast);
    }

    @Override
    public void fail(EtcdError why) {
      if (why == EtcdError.TIMED_OUT) {
        answer.share().abort();
      } else if (hasBegun) {
        frames.reset();
      } else {
        answer.fail(why);
      }
    }

    @Override
    public boolean hasReadWithin(Duration time) {
      return answer.share().idleSeconds() < time.toSeconds();
    }

    @Override
    public boolean isGivenUp() {
      return answer.isGivenUp();
    }
  }
}
