package io.leasehold.server.lock;

import io.leasehold.core.state.LockTable;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.watch.WatchAccess;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/**
 * Lists what the calls and streams of the service Locks share.
 *
 * @param timer ends waits; must not be blocked
 * @param permissions for the requests of streams, which no interceptor checks
 */
public record LockContext(
    LockProposer proposer,
    LockClaims claims,
    LockTable locks,
    Function<Caller, KeyAccess> keysOf,
    ResponseHeaders headers,
    OpenStreams openStreams,
    ScheduledExecutorService timer,
    WatchAccess permissions) {}
