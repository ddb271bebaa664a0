package io.leasehold.server;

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

/** Holds the parts of a member that exist before its services do. */
record ServiceContext(ServerConfig config, Environment environment, MemberEngine engine, ServerThreads threads, ServerEventLoops loops, MeterRegistry registry) {
Replica replica() { return engine.replica(); }

long id() { return engine.memberId(config.name()); }
}
