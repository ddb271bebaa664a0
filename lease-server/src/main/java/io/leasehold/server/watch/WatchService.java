package io.leasehold.server.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.core.time.RandomSource;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.config.ServiceSettings;

/** Serves etcd's Watch service. Runs on event loops. */
public final class WatchService extends WatchGrpc.WatchImplBase {
  /**
   * Progress notifications are delayed by up to this fraction of the interval, so that streams do
   * not synchronize.
   */
  private static final int JITTER_FRACTION = 10;

  private final ServerEventLoops loops;
  private final WatchContext shared;
  private final RandomSource random;
  private final long progressIntervalMillis;

  public WatchService(
      WatchContext shared, ServerEventLoops loops, RandomSource random, ServiceSettings settings) {
    this.loops = loops;
    this.shared = shared;
    this.random = random;
    this.progressIntervalMillis = settings.watchProgressMillis();
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
    if (!shared.hub().memory().hasRoomForStream()) {
      observer.onError(EtcdError.NO_WATCHER_MEMORY.status().asRuntimeException());
      return new RefusedStream();
    }
    long jitterMillis =
        Math.floorMod(random.nextLong(), progressIntervalMillis / JITTER_FRACTION + 1);
    WatchStream stream =
        new WatchStream(
            shared,
            Caller.current(),
            (ServerCallStreamObserver<WatchResponse>) observer,
            loops.current(),
            progressIntervalMillis + jitterMillis);
    stream.open(RequireLeader.isRequired());
    return stream;
  }

  /** Ignores the requests that arrive after a refusal. */
  private static final class RefusedStream implements StreamObserver<WatchRequest> {
    @Override
    public void onNext(WatchRequest request) {}

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {}
  }
}
