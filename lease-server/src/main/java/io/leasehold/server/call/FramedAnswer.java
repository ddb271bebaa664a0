package io.leasehold.server.call;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.server.memory.AnswerShare;
import java.util.Set;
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
  private static final Set<String> METHODS =
      Set.of(
          KVGrpc.getRangeMethod().getFullMethodName(),
          KVGrpc.getRangeStreamMethod().getFullMethodName());

  private final AnswerShare share = AnswerShare.current();
  private final Http2Call transport;
  private final ChannelHandlerContext context;
  private final Http2Stream stream;
  private volatile boolean isTakenOver;
  private boolean isAdmitted;
  private Http2Headers response = AnswerHeaders.RESPONSE;

  private FramedAnswer(Http2Call transport) {
    this.transport = transport;
    this.context = transport.context;
    this.stream = transport.stream;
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
      onLoop(
          written -> {
            transport.takeOver();
            var unusedHeaders =
                encoder()
                    .writeHeaders(context, stream.id(), response, 0, false, context.newPromise());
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
            var unusedResult =
                written.addListener(
                    done -> share.end(done.isSuccess() ? Status.Code.OK : Status.Code.CANCELLED));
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
    return transport.filter;
  }

  /** Aborts the call. Clients take this code for Unavailable, and may repeat their read. */
  public void reset() {
    onLoop(written -> transport.reset(Http2Error.REFUSED_STREAM));
  }

  private Http2ConnectionEncoder encoder() {
    return transport.filter.handler.encoder();
  }

  @CanIgnoreReturnValue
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
                        if (done.isSuccess()) {
                          result.complete(null);
                        } else {
                          result.cancel(false);
                        }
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
   * Keeps an answer that is taken over from grpc-java. Only {@link AnswerLimiter} runs before it.
   */
  public static final class Interceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      if (!METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
        return next.startCall(call, headers);
      }
      FramedAnswer answer = new FramedAnswer(Http2Call.starting());
      return Contexts.interceptCall(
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
