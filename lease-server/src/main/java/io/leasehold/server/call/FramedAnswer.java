package io.leasehold.server.call;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the one message of a Range call in parts, as HTTP/2 frames, because grpc-java would buffer
 * all of it. Until {@link #begin}, grpc-java serves the call as any other. One thread at a time.
 */
public final class FramedAnswer {
  private static final Context.Key<FramedAnswer> OF_CALL = Context.key("leasehold-framed-answer");
  private static final AsciiString PATH =
      AsciiString.of("/" + KVGrpc.getRangeMethod().getFullMethodName());

  private static final AsciiString STREAM_PATH =
      AsciiString.of("/" + KVGrpc.getRangeStreamMethod().getFullMethodName());

  /** grpc-java starts a call while it reads its headers. */
  private static final ThreadLocal<@Nullable FramedAnswer> STARTING = new ThreadLocal<>();

  private final Filter filter;
  private final ChannelHandlerContext context;
  private final Http2Stream stream;
  private volatile boolean isTakenOver;
  private boolean isAdmitted;
  private Http2Headers response = AnswerHeaders.RESPONSE;

  private FramedAnswer(Filter filter, ChannelHandlerContext context, Http2Stream stream) {
    this.filter = filter;
    this.context = context;
    this.stream = stream;
  }

  /** Returns that of the current call; null if it came as JSON. */
  public static @Nullable FramedAnswer current() {
    return OF_CALL.get();
  }

  /**
   * Begins a message of a length, unless an interceptor refuses the answer.
   *
   * @param answer answers the call with any message, which passes the interceptors and is then
   *     dropped
   */
  public boolean begin(int length, Runnable answer) {
    isTakenOver = true;
    answer.run();
    if (isAdmitted) {
      var unused =
          onLoop(
              written -> {
                stream.setProperty(filter.key, this);
                var unusedHeaders =
                    encoder()
                        .writeHeaders(
                            context, stream.id(), response, 0, false, context.newPromise());
                var unusedData =
                    encoder()
                        .writeData(
                            context,
                            stream.id(),
                            Unpooled.buffer().writeByte(0).writeInt(length),
                            0,
                            false,
                            written);
              });
    }
    return isAdmitted;
  }

  /** Writes the fields of a message as a part of the whole one. Completes when they have left. */
  public CompletableFuture<Void> write(MessageLite part, boolean isLast) {
    byte[] bytes = part.toByteArray();
    return onLoop(
        written -> {
          var unused =
              encoder()
                  .writeData(
                      context, stream.id(), Unpooled.wrappedBuffer(bytes), 0, false, written);
          if (isLast) {
            var unusedEnd =
                encoder()
                    .writeHeaders(
                        context,
                        stream.id(),
                        AnswerHeaders.trailers(Status.OK, false),
                        0,
                        true,
                        context.newPromise());
          }
        });
  }

  public Object connection() {
    return filter;
  }

  /** Aborts the call. Clients take this code for Unavailable, and may repeat their read. */
  public void reset() {
    var unused =
        onLoop(
            written -> {
              stream.setProperty(filter.key, this);
              var unusedReset =
                  filter.handler.resetStream(
                      context, stream.id(), Http2Error.REFUSED_STREAM.code(), written);
            });
  }

  private Http2ConnectionEncoder encoder() {
    return filter.handler.encoder();
  }

  private CompletableFuture<Void> onLoop(Consumer<ChannelPromise> write) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    Runnable task =
        () -> {
          if (!stream.state().localSideOpen()) {
            result.cancel(false);
            return;
          }
          write.accept(
              context
                  .newPromise()
                  .addListener(
                      done -> {
                        boolean unused =
                            done.isSuccess() ? result.complete(null) : result.cancel(false);
                      }));
          context.channel().flush();
        };
    try {
      context.executor().execute(task);
    } catch (RejectedExecutionException e) {
      result.cancel(false);
    }
    return result;
  }

  /**
   * Finds the HTTP/2 stream of each Range and RangeStream call. It must be the first filter that is
   * installed.
   */
  public static final class Filter extends FrameFilter {
    private final Http2Connection.PropertyKey key = connection.newKey();

    public Filter(GrpcHttp2ConnectionHandler handler) {
      super(handler);
    }

    @Override
    public void onHeadersRead(
        ChannelHandlerContext ctx,
        int streamId,
        Http2Headers headers,
        int dependency,
        short weight,
        boolean exclusive,
        int padding,
        boolean isLast)
        throws Http2Exception {
      STARTING.set(
          PATH.contentEquals(headers.path()) || STREAM_PATH.contentEquals(headers.path())
              ? new FramedAnswer(this, ctx, connection.stream(streamId))
              : null);
      try {
        super.onHeadersRead(ctx, streamId, headers, dependency, weight, exclusive, padding, isLast);
      } finally {
        STARTING.set(null);
      }
    }

    /** Ends the call for grpc-java, which has not seen its answer. */
    @Override
    protected void streamClosed(Http2Stream stream) {
      FramedAnswer answer = stream.getProperty(key);
      if (answer != null) {
        try {
          onRstStreamRead(answer.context, stream.id(), Http2Error.CANCEL.code());
        } catch (Http2Exception e) {
          handler.onError(answer.context, false, e);
        }
      }
    }
  }

  /**
   * Keeps an answer that is taken over from grpc-java. It must be the interceptor that runs first.
   */
  public static final class Interceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      FramedAnswer answer = STARTING.get();
      return answer == null
          ? next.startCall(call, headers)
          : Contexts.interceptCall(
              Context.current().withValue(OF_CALL, answer), answer.new Call<>(call), headers, next);
    }
  }

  private final class Call<Q, A> extends SimpleForwardingServerCall<Q, A> {
    Call(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      if (!isTakenOver) {
        super.sendHeaders(headers);
        return;
      }
      response = new DefaultHttp2Headers().add(AnswerHeaders.RESPONSE);
      for (String name : headers.keys()) {
        response.add(name, headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
      }
    }

    @Override
    public void sendMessage(A message) {
      if (!isTakenOver) {
        super.sendMessage(message);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      isAdmitted = isTakenOver && status.isOk();
      if (!isAdmitted) {
        super.close(status, trailers);
      }
    }
  }
}
