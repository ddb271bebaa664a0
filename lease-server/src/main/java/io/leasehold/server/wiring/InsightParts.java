package io.leasehold.server.wiring;

import io.leasehold.core.event.EntryEvents;
import io.leasehold.raft.Environment;
import io.leasehold.raft.Replica;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.insight.InsightService;
import io.leasehold.server.insight.MemberInsightService;
import io.leasehold.server.insight.doctor.DiagnosticsCollector;
import io.leasehold.server.insight.doctor.MemberDiagnostics;
import io.leasehold.server.insight.doctor.OverviewCollector;
import io.leasehold.server.insight.doctor.StateHashMonitor;
import io.leasehold.server.insight.events.EventStreams;
import io.leasehold.server.insight.holders.HolderQueries;
import io.leasehold.server.insight.peers.PeerFanOut;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.metrics.LeaseEndMetrics;
import java.util.function.Consumer;

/** Assembles the service that explains locks, leases and members to operators. One thread. */
final class InsightParts {
  final InsightService service;
  private final ServiceContext member;
  private final HolderQueries holders;
  private final EventStreams events;
  private final LeaseEndMetrics leaseEnds;
  private final StateHashMonitor stateHashes;

  InsightParts(
      ServiceContext member,
      RoutingParts routing,
      KeyReads keyReads,
      AccessChecker access,
      LastRenewals lastRenewals,
      MemberInsightService peerInsight) {
    this.member = member;
    ServerConfig config = member.config();
    Environment environment = member.environment();
    Replica replica = member.replica();
    PeerFanOut peers =
        new PeerFanOut(config.name(), replica.log(), replica.state(), member.engine()::channel);
    holders =
        new HolderQueries(
            replica.log(),
            replica.state(),
            environment,
            keyReads,
            routing.router,
            lastRenewals,
            peers,
            member.threads().insight);
    events = new EventStreams(replica.state(), replica.maintenance(), holders.atRisk());
    leaseEnds = new LeaseEndMetrics(member.registry());
    stateHashes = new StateHashMonitor(replica.state(), peers, member.registry());
    MemberDiagnostics facts =
        new MemberDiagnostics(
            config,
            replica,
            member.engine().members(),
            environment.leaseClock(),
            environment.wallClock(),
            () -> UnsecuredPorts.open(config, access.isOn()),
            () -> UnsecuredPorts.readable(config, access.isOn()));
    peerInsight.start(lastRenewals, facts);
    service =
        new InsightService(
            holders,
            events,
            routing.localReaders,
            new DiagnosticsCollector(facts, peers, member.threads().insight),
            new OverviewCollector(facts, peers, access),
            access,
            routing.headers,
            routing.openStreams);
  }

  /**
   * Subscribes to the events of applied entries, and runs an action after each entry that has some.
   */
  void start(Runnable applied) {
    Consumer<EntryEvents> buffer = events::applied;
    member
        .replica()
        .state()
        .onEvents(
            buffer.andThen(leaseEnds).andThen(holders::applied).andThen(any -> applied.run()));
    events.start(member.threads().insight);
    stateHashes.start(member.threads().insight);
  }

  boolean hasEventStreams() {
    return events.hasStreams();
  }

  /** Notes that a snapshot has replaced the state. Apply thread. */
  void skipped() {
    events.skipped();
  }
}
