package io.leasehold.server.insight;

import io.grpc.Channel;
import io.grpc.Status;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.raft.Replica;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.route.RequestRouter;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers operators' diagnostic queries about lock, key and lease holders and cluster health, and
 * streams events.
 *
 * <p>Any thread; nothing blocks. Responses arrive on threads that may read the disk. Each query
 * names the caller, who sees only what it may read.
 */
public final class Insight {
  private static final Logger LOG = LoggerFactory.getLogger(Insight.class);

  /** How long a query waits for a leader: without one the question is all the more urgent. */
  private static final long BARRIER_MILLIS = 1000;

  private final Replica replica;
  private final AccessChecker access;
  private final KeyReads keyReads;
  private final KeyScanLimiter scans;
  private final RequestRouter router;
  private final LastRenewals renewals;
  private final ScheduledExecutorService thread;
  private final HolderQuery why;
  private final HoldLister table;
  private final LastRenewalBroadcaster sharing;
  private final AtRiskLeases soonest;
  private final EndingLeaseQuery ending;
  private final DiagnosticsCollector examiner;
  private final RecentEventBuffer journal;
  private final EventStreams streams;
  private final OverviewCollector overview;
  private final EndedLeaseCounter recentEnds;
  private final Consumer<EntryEvents> counter;

  /**
   * @param channels gives the channel to the peer port of the member of that name
   * @param thread handles streams and ended leases; may read the disk
   * @param counter receives all events, on the apply thread
   */
  public Insight(
      MemberDiagnostics facts,
      AccessChecker access,
      KeyReads keyReads,
      RequestRouter router,
      LastRenewals renewals,
      Function<String, Channel> channels,
      ScheduledExecutorService thread,
      Consumer<EntryEvents> counter) {
    String name = facts.config().name();
    this.replica = facts.replica();
    this.access = access;
    this.keyReads = keyReads;
    this.scans = new KeyScanLimiter(keyReads);
    this.router = router;
    this.renewals = renewals;
    this.thread = thread;
    this.counter = counter;
    PeerFanOut peers = new PeerFanOut(name, replica, channels);
    LastRenewalQuery contacts = new LastRenewalQuery(name, renewals, peers);
    this.why = new HolderQuery(replica, contacts, router, facts.wallClock());
    this.sharing = new LastRenewalBroadcaster(name, renewals, peers, thread);
    this.table =
        new HoldLister(
            new CurrentHolds(replica.leases()),
            new PastHolds(replica),
            new InsightMessages(replica.leases()));
    this.soonest = new AtRiskLeases(replica, facts.leaseClock(), facts.wallClock(), peers);
    this.ending =
        new EndingLeaseQuery(replica.leases(), soonest, contacts, scans, facts.wallClock());
    this.examiner = new DiagnosticsCollector(name, facts, peers, thread);
    this.journal = new RecentEventBuffer(replica.status().appliedIndex());
    this.streams = new EventStreams(new EventFeed(replica, journal), soonest);
    this.overview = new OverviewCollector(name, facts, peers, access);
    this.recentEnds = new EndedLeaseCounter(facts.wallClock());
  }

  /** Subscribes to the replica's events. */
  public void start() {
    replica.onEvents(this::happened);
    streams.start(thread);
  }

  /** On the apply thread. */
  private void happened(EntryEvents events) {
    journal.add(events);
    recentEnds.add(events);
    counter.accept(events);
    if (events.ended().stream().anyMatch(LastRenewals::wasAnyRenewed)) {
      try {
        thread.execute(
            () -> {
              events.ended().forEach(renewals::ended);
              sharing.expired();
            });
      } catch (RejectedExecutionException e) {
        LOG.debug("the member is stopping; last renewals are no longer recorded", e);
      }
    }
  }

  /** The state was replaced, and the intervening events were not delivered. */
  public void skipped() {
    journal.startOver(replica.status().appliedIndex());
  }

  /**
   * Reports a subject's holder, waiters and previous holders.
   *
   * @param subject the name of a lock, election or service, a key, or the ID of a lease
   * @param zone for the times in the summary
   */
  public void why(
      Caller caller,
      String subject,
      ZoneId zone,
      Consumer<WhyResponse.Builder> answer,
      Consumer<Status> failed) {
    Visibility visibility = new Visibility(access, caller);
    afterBarrier(
        isStale ->
            keyReads.read(
                false,
                view -> why.answer(view, visibility, subject, zone, isStale, answer, failed),
                error -> failed.accept(error.status())));
  }

  /** Waits briefly for a read barrier, and passes on whether this member's state may be stale. */
  private void afterBarrier(Consumer<Boolean> read) {
    CompletableFuture<Boolean> stale = new CompletableFuture<>();
    var unused =
        stale.completeOnTimeout(true, BARRIER_MILLIS, TimeUnit.MILLISECONDS).thenAccept(read);
    router.readBarrier(() -> stale.complete(false), failure -> stale.complete(true));
  }

  /** Lists current holds, a page at a time. */
  public void holds(
      Caller caller,
      HoldsRequest request,
      Consumer<HoldsResponse.Builder> answer,
      Consumer<EtcdError> failed) {
    Visibility visibility = new Visibility(access, caller);
    Consumer<Boolean> read =
        isStale ->
            scans.read(
                view -> table.list(view, visibility, request).setIsStale(isStale), answer, failed);
    if (router.knowsLeader()) {
      afterBarrier(read);
    } else {
      // Otherwise every page of a long list would wait.
      read.accept(true);
    }
  }

  /** Lists the leases that end soonest. */
  public void endingSoon(
      Caller caller,
      EndingSoonRequest request,
      Consumer<EndingSoonResponse.Builder> answer,
      Consumer<EtcdError> failed) {
    Visibility visibility = new Visibility(access, caller);
    keyReads.execute(() -> ending.answer(visibility, request, keyReads::execute, answer, failed));
  }

  /** Examines the cluster, which takes two seconds. The caller has to be an administrator. */
  public void examine(Consumer<ExamineResponse.Builder> answer) {
    examiner.examine(
        examination ->
            answer.accept(
                ExamineResponse.newBuilder()
                    .addAllFindings(examination.findings())
                    .addAllExamined(ClusterDiagnosis.EXAMINED)));
  }

  /** Reports each member's status, and describes the caller. */
  public void overview(Caller caller, Consumer<OverviewResponse.Builder> answer) {
    overview.describe(new Visibility(access, caller), answer);
  }

  /** Counts the leases that ended recently, and those that end soon. */
  public void expiryLoad(Consumer<ExpiryLoadResponse.Builder> answer) {
    MemberEndingSoonRequest question =
        MemberEndingSoonRequest.newBuilder().setSeconds(ExpiringLeaseFinder.SECONDS_MAX).build();
    keyReads.execute(
        () ->
            soonest.ask(
                question,
                found -> answer.accept(recentEnds.counts().addAllDue(found.getDuePerSecondList())),
                () -> answer.accept(recentEnds.counts())));
  }

  /**
   * Sends the events that a request names to a sink until it is closed.
   *
   * @return false when there are too many subscribers
   */
  public boolean follow(Caller caller, EventsRequest request, EventSink sink) {
    return streams.follow(request, new Visibility(access, caller), sink);
  }
}
