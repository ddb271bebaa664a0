package io.leasehold.server.watch;

import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.route.LocalReaders;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import java.util.concurrent.ScheduledExecutorService;

/** Lists what all watch streams of a member share. */
public record WatchContext(
    WatchAccess access,
    WatchHub hub,
    RequestRouter router,
    StartupCatchUp catchUp,
    LocalReaders localReaders,
    ResponseHeaders headers,
    OpenStreams openStreams,
    ScheduledExecutorService scheduler) {}
