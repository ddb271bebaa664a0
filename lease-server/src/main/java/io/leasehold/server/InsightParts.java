package io.leasehold.server;
import io.leasehold.server.auth.AccessChecker;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.state.LockTable;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.server.admin.EtcdGauges;
import io.leasehold.server.admin.MemberGauges;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.backup.BackupSender;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.IncarnationInterceptor;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ProgressGuard;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.cluster.ClusterService;
import io.leasehold.server.cluster.LeadershipService;
import io.leasehold.server.cluster.MaintenanceService;
import io.leasehold.server.cluster.MemberService;
import io.leasehold.server.cluster.MoveLeaderHandler;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.contact.ClientProbers;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.forward.ForwardClient;
import io.leasehold.server.forward.LeaseLister;
import io.leasehold.server.history.AutoCompactor;
import io.leasehold.server.history.HistoryGrowth;
import io.leasehold.server.insight.InsightService;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.insight.doctor.DiagnosticsCollector;
import io.leasehold.server.insight.doctor.MemberDiagnostics;
import io.leasehold.server.insight.doctor.OverviewCollector;
import io.leasehold.server.insight.events.EventStreams;
import io.leasehold.server.insight.holders.HolderQueries;
import io.leasehold.server.insight.peers.PeerFanOut;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.keys.KeyRequestCheck;
import io.leasehold.server.keys.KvReader;
import io.leasehold.server.keys.KvService;
import io.leasehold.server.lease.BypassedInterceptors;
import io.leasehold.server.lease.HolderInterceptor;
import io.leasehold.server.lease.KeepAliveFrames;
import io.leasehold.server.lease.LeaseService;
import io.leasehold.server.lease.RenewalContext;
import io.leasehold.server.lease.RenewalsService;
import io.leasehold.server.lock.ClientKeyAccess;
import io.leasehold.server.lock.ElectionService;
import io.leasehold.server.lock.HandOverNotifier;
import io.leasehold.server.lock.KeyAccess;
import io.leasehold.server.lock.LockClaims;
import io.leasehold.server.lock.LockContext;
import io.leasehold.server.lock.LockProposer;
import io.leasehold.server.lock.EtcdLockService;
import io.leasehold.server.lock.LocksService;
import io.leasehold.server.metrics.CallMetrics;
import io.leasehold.server.metrics.KeyMetrics;
import io.leasehold.server.metrics.LeaseEndMetrics;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.port.ClientPort;
import io.leasehold.server.port.TrafficCounter;
import io.leasehold.server.quota.AbsentMemberAlarms;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.LocalLeader;
import io.leasehold.server.route.PendingCommands;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.route.StartupCatchUp;
import io.leasehold.server.watch.WatchContext;
import io.leasehold.server.watch.WatchHub;
import io.leasehold.server.watch.WatchService;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Assembles the service that explains locks, leases and members to operators. One thread. */
final class InsightParts { final InsightService service; private final ServiceContext member; private final HolderQueries holders; private final EventStreams events; private final LeaseEndMetrics leaseEnds;

InsightParts(ServiceContext member, RoutingParts routing, KeyReads keyReads, AccessChecker access, LastRenewals lastRenewals, MemberInsightService peerInsight) {
this.member = member; ServerConfig config = member.config(); Environment environment = member.environment(); Replica replica = member.replica();
PeerFanOut peers = new PeerFanOut(config.name(), replica.log(), replica.state(), member.engine()::channel);
holders = new HolderQueries(replica.log(), replica.state(), environment, keyReads, routing.router, lastRenewals, peers, member.threads().insight);
events = new EventStreams(replica.state(), replica.maintenance(), holders.atRisk());
leaseEnds = new LeaseEndMetrics(member.registry());
MemberDiagnostics facts = new MemberDiagnostics(config, replica, member.engine().members(), environment.leaseClock(), environment.wallClock(), () -> UnsecuredPorts.open(config, access.isOn()), () -> UnsecuredPorts.readable(config, access.isOn()));
peerInsight.start(lastRenewals, facts);
service = new InsightService(holders, events, new DiagnosticsCollector(facts, peers, member.threads().insight), new OverviewCollector(facts, peers, access), access, routing.headers, routing.openStreams); }

/** Subscribes to the events of applied entries, and runs an action after each entry that has some. */
void start(Runnable applied) { Consumer<EntryEvents> buffer = events::applied;
member.replica().state().onEvents(buffer.andThen(leaseEnds).andThen(holders::applied).andThen(any -> applied.run()));
events.start(member.threads().insight); }

/** Notes that a snapshot has replaced the state. Apply thread. */
void skipped() { events.skipped(); }
}
