package io.leasehold.raft.jraft.rpc;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.leasehold.core.time.NanoClock;
import java.util.concurrent.TimeUnit;

/**
 * Reports that a message on a stream is still arriving, so that a narrow link is not taken for a
 * dead one. A message that arrives quickly causes no report. On the stream's event loop.
 */
public final class SlowArrivals {
  private static final long REPORT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final Context.Key<SlowArrivals> OF_CALL = Context.key("slow-arrivals");

  private final NanoClock clock;
  private volatile Runnable listener;
  private long reportedNanos;

  private SlowArrivals(NanoClock clock, Runnable listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /** Returns the tracers of a server whose calls use {@link #onRequests}. */
  public static ServerStreamTracer.Factory forServer(NanoClock clock) {
    return new ServerStreamTracer.Factory() {
      @Override
      public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new SlowArrivals(clock, () -> {}).new Requests();
      }
    };
  }

  /** Listens to the requests of the call that is being started. */
  static void onRequests(Runnable listener) {
    SlowArrivals arrivals = OF_CALL.get();
    if (arrivals != null) {
      arrivals.listener = listener;
    }
  }

  /** Returns the options of a call whose responses are listened to. */
  static CallOptions onResponses(NanoClock clock, Runnable listener) {
    return CallOptions.DEFAULT.withStreamTracerFactory(
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new SlowArrivals(clock, listener).new Responses();
          }
        });
  }

  private void messageBegins() {
    reportedNanos = clock.nanoTime();
  }

  private void arrived(long bytes) {
    long now = clock.nanoTime();
    if (bytes > 0 && now - reportedNanos >= REPORT_NANOS) {
      reportedNanos = now;
      listener.run();
    }
  }

  private final class Requests extends ServerStreamTracer {
    @Override
    public Context filterContext(Context context) {
      return context.withValue(OF_CALL, SlowArrivals.this);
    }

    @Override
    public void inboundMessage(int number) {
      messageBegins();
    }

    @Override
    public void inboundWireSize(long bytes) {
      arrived(bytes);
    }
  }

  private final class Responses extends ClientStreamTracer {
    @Override
    public void inboundMessage(int number) {
      messageBegins();
    }

    @Override
    public void inboundWireSize(long bytes) {
      arrived(bytes);
    }
  }
}
