package io.leasehold.server.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.core.time.RandomSource;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import java.util.concurrent.ScheduledExecutorService;

/** Serves etcd's Watch service. Runs on event loops. */
public final class WatchService extends WatchGrpc.WatchImplBase {
  /**
   * Progress notifications are delayed by up to this fraction of the interval, so that streams do
   * not synchronize.
   */
  private static final int JITTER_FRACTION = 10;

  private final ServerEventLoops loops;
  private final WatchAccess access;
  private final WatchHub hub;
  private final RequestRouter router;
  private final StartupCatchUp startupCatchUp;
  private final ResponseHeaders headers;
  private final OpenStreams openStreams;
  private final ScheduledExecutorService scheduler;
  private final RandomSource random;
  private final long progressIntervalMillis;

  /**
   * @param progressIntervalMillis idle time before a progress notification, for watchers that
   *     request them
   */
  public WatchService(
      ServerEventLoops loops,
      WatchAccess access,
      WatchHub hub,
      RequestRouter router,
      StartupCatchUp startupCatchUp,
      ResponseHeaders headers,
      OpenStreams openStreams,
      ScheduledExecutorService scheduler,
      RandomSource random,
      long progressIntervalMillis) {
    this.loops = loops;
    this.access = access;
    this.hub = hub;
    this.router = router;
    this.startupCatchUp = startupCatchUp;
    this.headers = headers;
    this.openStreams = openStreams;
    this.scheduler = scheduler;
    this.random = random;
    this.progressIntervalMillis = progressIntervalMillis;
  }

  @Override
  public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> observer) {
    long jitterMillis =
        Math.floorMod(random.nextLong(), progressIntervalMillis / JITTER_FRACTION + 1);
    WatchStream stream =
        new WatchStream(
            (ServerCallStreamObserver<WatchResponse>) observer,
            loops.current(),
            Caller.current(),
            access,
            hub,
            router,
            startupCatchUp,
            headers,
            openStreams,
            scheduler,
            progressIntervalMillis + jitterMillis);
    stream.open(RequireLeader.isRequired());
    return stream;
  }
}
