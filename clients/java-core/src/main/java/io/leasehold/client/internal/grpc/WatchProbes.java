package io.leasehold.client.internal.grpc;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchProgressRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Builds the requests that prove a watch stream alive, and recognizes their responses. A ping would
 * prove nothing, since a proxy answers it.
 */
final class WatchProbes {
  static final WatchRequest PROGRESS =
      WatchRequest.newBuilder()
          .setProgressRequest(WatchProgressRequest.getDefaultInstance())
          .build();

  private static final long NO_WATCHER = -1;

  private WatchProbes() {}

  /**
   * Returns a request to watch an empty range, which every server rejects. A member may delay
   * {@link #PROGRESS} until the watch has reached its start revision.
   */
  static WatchRequest emptyWatch(ByteString watchedKey) {
    ByteString key = watchedKey.concat(ByteString.copyFromUtf8("-probe"));
    return WatchRequest.newBuilder()
        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(key))
        .build();
  }

  /** Returns whether a message answers {@link #PROGRESS}. */
  static boolean isProgress(WatchResponse message) {
    return message.getWatchId() == NO_WATCHER && !message.getCreated();
  }

  /** Returns options that set a flag when bytes arrive. A probe's response waits behind them. */
  static CallOptions notingArrivals(AtomicBoolean isArriving) {
    ClientStreamTracer tracer =
        new ClientStreamTracer() {
          @Override
          public void inboundWireSize(long bytes) {
            if (bytes > 0) {
              isArriving.set(true);
            }
          }
        };
    return CallOptions.DEFAULT.withStreamTracerFactory(
        new ClientStreamTracer.Factory() {
          @Override
          public ClientStreamTracer newClientStreamTracer(
              ClientStreamTracer.StreamInfo info, Metadata headers) {
            return tracer;
          }
        });
  }
}
