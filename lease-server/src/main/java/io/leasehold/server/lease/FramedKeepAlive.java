package io.leasehold.server.lease;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.metrics.CallMetrics;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serves one LeaseKeepAlive stream directly from HTTP/2 frames. Requests that arrive together share
 * one clock read, one leadership check and one response frame.
 *
 * <p>Confined to the connection's event loop, except for {@link #answer} and {@link #end}, which
 * switch to it through {@link KeepAliveFrames#later}.
 */
final class FramedKeepAlive extends KeepAliveStream {
  private final KeepAliveFrames connection;
  private final Http2Stream stream;
  private final CallMetrics.Call counted;
  private final int requestBytesMax;

  /** Leases with a pending renewal; at most {@link #WINDOW}. */
  private long[] asked = new long[8];

  private int askedCount;

  /**
   * Unparsed input: a partial message, or requests waiting for capacity. Bounded by the client's
   * flow-control window.
   */
  private @Nullable ByteBuf rest;

  /** Whether requests wait for capacity. The client may send no more until they are accepted. */
  private boolean isPaused;

  private boolean isResumePlanned;

  /** Answers that are not yet handed to the connection. */
  private @Nullable ByteBuf answers;

  private int answersCount;

  /** Requests whose responses the connection has not yet written. */
  private int unanswered;

  /** Bytes read but not yet returned to the client's flow-control window. */
  private int uncreditedBytes;

  private boolean isInputEnded;
  private boolean hasReportedEnd;
  private boolean isEnded;
  private boolean hasSentHeaders;
  private int sinceSample;

  FramedKeepAlive(
      RenewalContext shared,
      Caller caller,
      KeepAliveFrames connection,
      Http2Stream stream,
      CallMetrics.Call counted,
      int requestBytesMax) {
    super(shared, caller);
    this.connection = connection;
    this.stream = stream;
    this.requestBytesMax = requestBytesMax;
    this.counted = counted;
  }

  /* ------------------------------------------------------------ connection callbacks */

  /** Consumes one frame. {@link #answerAsked} processes its requests. */
  void received(ByteBuf data, boolean isLast) {
    uncreditedBytes += data.readableBytes();
    if (isEnded || isInputEnded) {
      return;
    }
    isInputEnded = isLast;
    take(rest == null ? data : rest.writeBytes(data));
  }

  /** Renews the requested leases. */
  void answerAsked() {
    if (askedCount > 0 && !isEnded) {
      // Filled before renewing, so a client that resumes from this revision cannot miss the lease's
      // end.
      ResponseHeader header = shared.headers().current();
      long startNanos = shared.clock().nanoTime();
      int admitted = admit(header, asked, askedCount);
      long[] ttls = connection.ttls(admitted);
      int renewed = shared.router().renewNow(renewer, asked, admitted, ttls);
      for (int i = 0; i < admitted; i++) {
        if (ttls[i] > 0) {
          add(header, asked[i], ttls[i]);
        }
      }
      count(renewed, startNanos);
      if (renewed < admitted) {
        renewLater(header, withoutTtl(ttls, admitted - renewed));
      }
    }
    askedCount = 0;
    if (isInputEnded && !isPaused && !isEnded && !hasReportedEnd) {
      hasReportedEnd = true;
      inputEnded();
    }
  }

  /** Returns the leases that were asked for and have no TTL. */
  private long[] withoutTtl(long[] ttls, int count) {
    long[] leaseIds = new long[count];
    int next = 0;
    for (int i = 0; next < count; i++) {
      if (ttls[i] <= 0) {
        leaseIds[next++] = asked[i];
      }
    }
    return leaseIds;
  }

  /** Buffers a response for the next write. */
  private void add(ResponseHeader header, long leaseId, long ttlMillis) {
    if (isEnded) {
      return;
    }
    if (answers == null) {
      answers = connection.newBuffer();
    }
    connection.messages().writeAnswer(answers, header, leaseId, ttlMillis / 1000);
    answersCount++;
  }

  /** Writes buffered responses, and returns flow-control window for the answered requests. */
  void send() {
    ByteBuf ready = answers;
    if (ready != null) {
      answers = null;
      int count = answersCount;
      answersCount = 0;
      connection.writeAnswers(this, ready, !hasSentHeaders, count);
      hasSentHeaders = true;
    }
    giveCredit();
  }

  /** Called when the connection has written this many responses, or never will. */
  void sent(int count) {
    unanswered -= count;
    giveCredit();
    if (isPaused && !isResumePlanned && unanswered <= WINDOW - PORTION) {
      isResumePlanned = true;
      connection.later(this, this::resume);
    }
  }

  /** Ends the stream, unless it is over already. */
  void finish(Status status) {
    if (!isEnded) {
      send();
      isEnded = true;
      counted.ended(status.getCode());
      connection.writeEnd(this, status, !hasSentHeaders);
      letGo();
    }
  }

  /** Called when either side has closed the stream. */
  void closed() {
    counted.ended(Status.Code.CANCELLED);
    isEnded = true;
    uncreditedBytes = 0;
    letGo();
    ended();
  }

  Http2Stream stream() {
    return stream;
  }

  /* ------------------------------------------------------------ any thread */

  @Override
  void answer(ResponseHeader header, long[] leaseIds, int[] positions, long[] ttlMillis) {
    connection.later(
        this,
        () -> {
          for (int i = 0; i < positions.length; i++) {
            add(header, leaseIds[positions[i]], ttlMillis[i]);
          }
        });
  }

  @Override
  void end(Status status) {
    connection.later(this, () -> finish(status));
  }

  /* ------------------------------------------------------------ reading */

  /** Accepts as many requests as capacity allows. */
  private void take(ByteBuf input) {
    isPaused = false;
    try {
      takeMessages(input);
    } catch (InvalidProtocolBufferException e) {
      refuse(Status.INTERNAL.withDescription("grpc: error unmarshalling request: not a renewal"));
    }
    keepRest(input);
    if (isInputEnded && rest != null && !isPaused) {
      refuse(Status.INTERNAL.withDescription("the stream ended in the middle of a message"));
    }
  }

  private void resume() {
    isResumePlanned = false;
    if (isPaused && rest != null) {
      take(rest);
      answerAsked();
    }
  }

  private void takeMessages(ByteBuf input) throws InvalidProtocolBufferException {
    while (!isEnded && input.readableBytes() >= KeepAliveCodec.PREFIX_BYTES) {
      int at = input.readerIndex();
      long length = input.getUnsignedInt(at + 1);
      if (input.getByte(at) != 0) {
        refuse(
            Status.INTERNAL.withDescription(
                "received a compressed message, but no compression was negotiated"));
        return;
      }
      if (length > requestBytesMax) {
        refuse(
            Status.RESOURCE_EXHAUSTED.withDescription(
                "gRPC message exceeds maximum size " + requestBytesMax + ": " + length));
        return;
      }
      if (input.readableBytes() - KeepAliveCodec.PREFIX_BYTES < length) {
        return;
      }
      if (unanswered >= WINDOW) {
        isPaused = true;
        return;
      }
      input.skipBytes(KeepAliveCodec.PREFIX_BYTES);
      ask(KeepAliveCodec.readRequest(input, (int) length));
    }
  }

  private void ask(long leaseId) {
    if (askedCount == asked.length) {
      asked = Arrays.copyOf(asked, askedCount * 2);
    }
    asked[askedCount++] = leaseId;
    unanswered++;
  }

  private void keepRest(ByteBuf input) {
    if (isEnded) {
      return;
    }
    ByteBuf kept = rest;
    if (!input.isReadable()) {
      if (kept != null) {
        kept.release();
        rest = null;
      }
    } else if (kept == null) {
      rest = connection.newBuffer().writeBytes(input);
    } else {
      kept.discardSomeReadBytes();
    }
  }

  /** Ends a stream whose input can no longer be parsed; earlier requests are still served. */
  private void refuse(Status status) {
    answerAsked();
    finish(status);
  }

  /* ------------------------------------------------------------ helpers */

  private void count(int renewed, long startNanos) {
    shared.metrics().renewedNow(renewed);
    sinceSample += renewed;
    if (sinceSample >= SAMPLE) {
      sinceSample = 0;
      shared.metrics().renewalAnswered(shared.clock().nanoTime() - startNanos);
    }
  }

  private void giveCredit() {
    if (uncreditedBytes > 0 && (isEnded || !isPaused)) {
      int bytes = uncreditedBytes;
      uncreditedBytes = 0;
      connection.giveCredit(stream, bytes);
    }
  }

  private void letGo() {
    askedCount = 0;
    isPaused = false;
    if (rest != null) {
      rest.release();
      rest = null;
    }
    if (answers != null) {
      answers.release();
      answers = null;
    }
  }
}
