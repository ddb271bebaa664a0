package io.leasehold.server.wiring;

import io.leasehold.raft.Environment;
import io.leasehold.raft.Replica;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ProgressGuard;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.forward.ForwardClient;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.LocalReaders;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;

/**
 * Assembles what every request needs: the route to the leader, the response header, and the checks
 * that this member has caught up.
 */
final class RoutingParts {
  final PendingCommands pending;
  final ForwardClient forwardClient;
  final RequestRouter router;
  final StartupCatchUp catchUp;
  final LocalReaders localReaders;
  final OpenStreams openStreams;
  final ProgressGuard progress;
  final ResponseHeaders headers;

  RoutingParts(ServiceContext member, ServerMetrics metrics) {
    Environment environment = member.environment();
    Replica replica = member.replica();
    ServerThreads threads = member.threads();
    pending = new PendingCommands(member.id(), environment.random().nextLong());
    forwardClient =
        new ForwardClient(member.engine()::channel, pending, member.loops()::afterReads, metrics);
    LocalLeader localLeader =
        new LocalLeader(
            replica.log(),
            replica.state(),
            environment.leaseClock(),
            metrics::proposed,
            (request, why) -> pending.refused(request.number(), why));
    router =
        new RequestRouter(
            replica.log(),
            replica.state(),
            new RequestRouter.Leaders(member.config().name(), localLeader, forwardClient::to),
            pending,
            environment.clock(),
            environment.random(),
            threads.router);
    catchUp = new StartupCatchUp(router, threads.router);
    localReaders = new LocalReaders(replica.log(), environment.clock(), threads.router);
    openStreams = new OpenStreams(member.config().engine().electionTimeoutMillis(), threads.router);
    progress = new ProgressGuard(replica.maintenance(), catchUp::isOver, openStreams);
    headers =
        new ResponseHeaders(
            member.engine().clusterId(), member.id(), replica.log(), replica.state());
  }
}
