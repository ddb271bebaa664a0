package io.leasehold.server.insight.holders;

import io.grpc.Status;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.api.v1.PartitionsResponse;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.raft.Environment;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.MemberEndingSoonRequest;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.contact.LastRenewals;
import io.leasehold.server.insight.peers.PeerFanOut;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.route.RequestRouter;
import java.time.ZoneId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers operators' queries about the holders of locks, keys and leases.
 *
 * <p>Any thread; nothing blocks. Responses arrive on threads that may read the disk. A caller sees
 * only what it may read.
 */
public final class HolderQueries {
  private static final Logger LOG = LoggerFactory.getLogger(HolderQueries.class);

  /** How long a query waits for a leader: without one the question is all the more urgent. */
  private static final long BARRIER_MILLIS = 1000;

  private final ReplicatedState state;
  private final KeyReads keyReads;
  private final KeyScanLimiter scans;
  private final RequestRouter router;
  private final LastRenewals renewals;
  private final ScheduledExecutorService thread;
  private final WhyQuery why;
  private final NameCountCache counts;
  private final HoldsQuery table;
  private final BlockedLocksQuery blocked;
  private final LastRenewalBroadcaster sharing;
  private final AtRiskLeases soonest;
  private final EndingSoonQuery ending;
  private final EndedLeaseCounter recentEnds;

  /**
   * @param thread handles ended leases
   */
  public HolderQueries(
      ReplicatedLog log,
      ReplicatedState state,
      Environment environment,
      KeyReads keyReads,
      RequestRouter router,
      LastRenewals renewals,
      PeerFanOut peers,
      ScheduledExecutorService thread) {
    this.state = state;
    this.keyReads = keyReads;
    this.scans = new KeyScanLimiter(keyReads);
    this.router = router;
    this.renewals = renewals;
    this.thread = thread;
    WallClock clock = environment.wallClock();
    LastRenewalQuery contacts = new LastRenewalQuery(renewals, peers);
    this.why = new WhyQuery(state, contacts, router, clock);
    this.sharing = new LastRenewalBroadcaster(renewals, peers, thread);
    this.counts = new NameCountCache(state, environment.leaseClock());
    this.table = new HoldsQuery(state, counts, clock);
    this.blocked = new BlockedLocksQuery(state, counts);
    this.soonest = new AtRiskLeases(log, state, environment.leaseClock(), clock, peers);
    this.ending = new EndingSoonQuery(state, soonest, contacts, scans, clock);
    this.recentEnds = new EndedLeaseCounter(clock);
  }

  public AtRiskLeases atRisk() {
    return soonest;
  }

  /** Records the leases that an entry ended. On the apply thread. */
  public void applied(EntryEvents events) {
    recentEnds.add(events);
    if (hasRenewedLease(events)) {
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

  private static boolean hasRenewedLease(EntryEvents events) {
    for (var ended : events.ended()) {
      if (LastRenewals.wasAnyRenewed(ended)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reports a subject's holder, waiters and previous holders.
   *
   * @param zone for the times in the summary
   */
  public void why(
      Visibility visibility,
      WhyRequest request,
      ZoneId zone,
      Consumer<WhyResponse.Builder> answer,
      Consumer<Status> failed) {
    afterBarrier(
        isStale ->
            keyReads.read(
                false,
                view -> why.answer(view, visibility, request, zone, isStale, answer, failed),
                error -> failed.accept(error.status())));
  }

  /** Waits briefly for a read barrier, and passes on whether this member's state may be stale. */
  private void afterBarrier(Consumer<Boolean> read) {
    CompletableFuture<Boolean> stale = new CompletableFuture<>();
    var unused =
        stale.completeOnTimeout(true, BARRIER_MILLIS, TimeUnit.MILLISECONDS).thenAccept(read);
    router.readBarrier(() -> stale.complete(false), failure -> stale.complete(true));
  }

  /** Lists current holders and waiters, a page at a time. */
  public void holds(
      Visibility visibility,
      HoldsRequest request,
      Consumer<HoldsResponse.Builder> answer,
      Consumer<EtcdError> failed) {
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

  /** Describes the partitions of a name, or lists all names that have some. */
  public void partitions(
      Visibility visibility,
      PartitionsRequest request,
      Consumer<PartitionsResponse.Builder> answer,
      Consumer<EtcdError> failed) {
    afterBarrier(
        isStale ->
            scans.read(
                view ->
                    new PartitionsQuery(state, view, visibility)
                        .answer(request, counts)
                        .setIsStale(isStale),
                answer,
                failed));
  }

  /** Finds keys that block locks. The answer is empty if the keys cannot be read now. */
  public void blockedLocks(Visibility visibility, Consumer<ExamineResponse> answer) {
    scans.read(
        view -> blocked.examine(view, visibility),
        answer,
        error -> answer.accept(ExamineResponse.getDefaultInstance()));
  }

  /** Lists the leases that end soonest. */
  public void endingSoon(
      Visibility visibility,
      EndingSoonRequest request,
      Consumer<EndingSoonResponse.Builder> answer,
      Consumer<EtcdError> failed) {
    keyReads.execute(() -> ending.answer(visibility, request, keyReads::execute, answer, failed));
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
}
