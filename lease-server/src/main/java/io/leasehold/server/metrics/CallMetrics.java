package io.leasehold.server.metrics;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.leasehold.core.time.NanoClock;
import io.leasehold.server.memory.AnswerShare;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts and times clients' calls as etcd's {@code grpc_server_*} metrics do. Any thread. */
public final class CallMetrics implements ServerInterceptor {
  /** Prometheus's default buckets, which etcd uses. */
  private static final Duration[] BUCKETS =
      LongStream.of(5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000)
          .mapToObj(Duration::ofMillis)
          .toArray(Duration[]::new);

  private final MeterRegistry registry;
  private final NanoClock clock;

  /** Bounded by the methods that are served: gRPC refuses others before any interceptor. */
  private final Map<String, Method> methods = new ConcurrentHashMap<>();

  public CallMetrics(MeterRegistry registry, NanoClock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /** Exports a method's counters before its first call, so that a rate includes that call. */
  public void register(MethodDescriptor<?, ?> method) {
    of(method);
  }

  /** Counts the start of a call that no interceptor sees. */
  public Call started(MethodDescriptor<?, ?> method) {
    return new Call(of(method));
  }

  @CanIgnoreReturnValue
  private Method of(MethodDescriptor<?, ?> method) {
    Method known = methods.get(method.getFullMethodName());
    return known != null
        ? known
        : methods.computeIfAbsent(method.getFullMethodName(), name -> new Method(method));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    Call counted = started(call.getMethodDescriptor());
    AnswerShare share = AnswerShare.OF_CALL.get();
    ServerCall<Q, A> observed =
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            if (share != null && status.isOk()) {
              share.whenDelivered(counted::ended);
            } else {
              counted.ended(status.getCode());
            }
            super.close(status, trailers);
          }
        };
    return new SimpleForwardingServerCallListener<>(next.startCall(observed, headers)) {
      @Override
      public void onCancel() {
        counted.ended(Status.Code.CANCELLED);
        super.onCancel();
      }

      // The call was closed past this interceptor, after an exception.
      @Override
      public void onComplete() {
        counted.ended(Status.Code.INTERNAL);
        super.onComplete();
      }
    };
  }

  /** Returns the name that Go gives a code, such as DeadlineExceeded. */
  private static String label(Status.Code code) {
    return switch (code) {
      case OK -> "OK";
      case CANCELLED -> "Canceled";
      default ->
          Arrays.stream(code.name().split("_", -1))
              .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
              .collect(Collectors.joining());
    };
  }

  /** One call. Only its first end counts. */
  public final class Call {
    private final Method method;
    private final long begunNanos = clock.nanoTime();
    private final AtomicBoolean hasEnded = new AtomicBoolean();

    private Call(Method method) {
      this.method = method;
      method.started.increment();
    }

    public void ended(Status.Code code) {
      if (hasEnded.compareAndSet(false, true)) {
        method.handled(code).increment();
        if (method.isUnary) {
          method.duration().record(clock.nanoTime() - begunNanos, TimeUnit.NANOSECONDS);
        }
      }
    }
  }

  /** The meters of one method. */
  private final class Method {
    private final Tags tags;
    private final boolean isUnary;
    private final Counter started;
    private final Map<Status.Code, Counter> handled = new ConcurrentHashMap<>();
    private volatile @Nullable Timer duration;

    Method(MethodDescriptor<?, ?> method) {
      String type =
          switch (method.getType()) {
            case UNARY -> "unary";
            case SERVER_STREAMING -> "server_stream";
            case CLIENT_STREAMING -> "client_stream";
            case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
          };
      this.isUnary = method.getType() == MethodDescriptor.MethodType.UNARY;
      this.tags =
          Tags.of("grpc_type", type)
              .and("grpc_service", String.valueOf(method.getServiceName()))
              .and("grpc_method", String.valueOf(method.getBareMethodName()));
      this.started =
          Counter.builder("grpc.server.started")
              .tags(tags)
              .description("Calls started by clients.")
              .register(registry);
      handled(Status.Code.OK);
    }

    @CanIgnoreReturnValue
    Counter handled(Status.Code code) {
      Counter known = handled.get(code);
      return known != null ? known : handled.computeIfAbsent(code, this::newHandled);
    }

    private Counter newHandled(Status.Code code) {
      return Counter.builder("grpc.server.handled")
          .tags(tags.and("grpc_code", label(code)))
          .description("Calls that have ended, by status code.")
          .register(registry);
    }

    /** A histogram is many series, so only methods in use get one. The registry deduplicates. */
    Timer duration() {
      Timer known = duration;
      if (known == null) {
        known =
            Timer.builder("grpc.server.handling")
                .tags(tags)
                .description("Duration of unary calls.")
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        duration = known;
      }
      return known;
    }
  }
}
