package io.leasehold.server.insight.holders;

import static io.leasehold.server.insight.holders.WhySubjectFinder.ENDS_MAX;
import static io.leasehold.server.insight.holders.WhySubjectFinder.LISTED_MAX;

import io.grpc.Status;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.state.LockNotes;
import io.leasehold.core.text.Words;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.insight.holders.WhySubject.Coverage;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.time.ZoneId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Answers the RPC Why: finds who holds a lock, an election, a service, a key or a lease, who waits,
 * and who held it before. Any thread.
 */
final class WhyQuery {
  /** Maximum length of a subject in a refusal, which travels in a header. */
  private static final int SUBJECT_LENGTH_MAX = 200;

  /** Runs a task just after a client has had time to answer a ping. */
  private static final Executor AFTER_PING =
      CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS);

  private final LeaseTable leases;
  private final LockNotes notes;
  private final CurrentKeys present;
  private final WhySubjectFinder finder;
  private final LastRenewalQuery contacts;
  private final RequestRouter router;
  private final HolderMessages messages;
  private final WallClock clock;

  WhyQuery(
      ReplicatedState state, LastRenewalQuery contacts, RequestRouter router, WallClock clock) {
    this.leases = state.leases();
    this.notes = state.locks().notes();
    this.present = new CurrentKeys(leases);
    this.finder = new WhySubjectFinder(state);
    this.contacts = contacts;
    this.router = router;
    this.messages = new HolderMessages(leases);
    this.clock = clock;
  }

  /**
   * Finds the answer, and asks the other members for their records.
   *
   * @param isStale whether no leader has confirmed the view, so that none is asked
   * @param done called once, on any thread
   * @param refused called instead if the user may not read the subject
   */
  void answer(
      KeyReadTransaction view,
      Visibility visibility,
      WhyRequest request,
      ZoneId zone,
      boolean isStale,
      Consumer<WhyResponse.Builder> done,
      Consumer<Status> refused) {
    String subject = request.getSubject();
    WhySubject found = finder.find(view, visibility, subject, request.getKind());
    if (found.isUnknown() && !mayKnowAbsence(visibility, subject)) {
      refused.accept(
          EtcdError.PERMISSION_DENIED.because(
              "you do not have permission to read "
                  + Words.shortened(subject, SUBJECT_LENGTH_MAX)));
      return;
    }
    String lastRun = LastRun.describe(view, visibility, found.name());
    Page page = page(view, found, request);
    Consumer<WhyExplanation> respond =
        explanation -> {
          WhyResponse.Builder response = response(explanation, page).setIsStale(isStale);
          done.accept(response.setSummary(response.getSummary() + lastRun));
        };
    explain(
        found,
        page,
        zone,
        isStale,
        first -> {
          if (isStale || !first.awaitsPing()) {
            respond.accept(first);
          } else {
            AFTER_PING.execute(() -> explain(found, page, zone, false, respond));
          }
        });
  }

  /** The holds to list, of those that match the request's search. */
  private record Page(List<LeasedKey> keys, int offset, int matching) {}

  private Page page(KeyReadTransaction view, WhySubject found, WhyRequest request) {
    HoldSearch search = new HoldSearch(request.getSearch());
    List<LeasedKey> matching = found.queue().stream().filter(search::matches).toList();
    int offset = (int) Math.min(Integer.toUnsignedLong(request.getOffset()), matching.size());
    List<LeasedKey> keys =
        matching.stream()
            .skip(offset)
            .limit(LISTED_MAX)
            .map(
                leased ->
                    found.isLease()
                        ? present.withValue(view, leased)
                        : CurrentKeys.withTime(view, leased))
            .toList();
    return new Page(keys, offset, matching.size());
  }

  /** Depends only on permissions, so that a refusal does not reveal whether the subject exists. */
  private static boolean mayKnowAbsence(Visibility visibility, String subject) {
    if (subject.length() == LeasedKey.idOf(0).length() && LeasedKey.parseId(subject, 16) != null) {
      return visibility.seesAllLeases();
    }
    ByteArray name = ByteArray.utf8(subject);
    return visibility.mayRead(CurrentKeys.below(name))
        || visibility.mayRead(KeyBounds.single(name));
  }

  private void explain(
      WhySubject found, Page page, ZoneId zone, boolean isStale, Consumer<WhyExplanation> done) {
    Set<Long> leaseIds = new LinkedHashSet<>();
    Stream.of(
            found.queue().stream().limit(1),
            page.keys().stream(),
            found.ends().stream().limit(ENDS_MAX).map(LeasedKey.End::leased))
        .flatMap(keys -> keys)
        .forEach(leased -> leaseIds.add(leased.leaseId()));
    Lease first = found.queue().isEmpty() ? null : leases.get(found.queue().get(0).leaseId());
    long ttlMillis = first == null ? 0 : first.ttlMillis();
    contacts.ask(
        leaseIds,
        seen ->
            remaining(
                isStale ? List.of() : found.queue(),
                left ->
                    done.accept(
                        new WhyExplanation(found, seen, ttlMillis, left, clock.millis(), zone))));
  }

  private WhyResponse.Builder response(WhyExplanation explanation, Page page) {
    WhySubject found = explanation.found();
    ClusterLastRenewals seen = explanation.seen();
    WhyResponse.Builder response =
        WhyResponse.newBuilder()
            .setKind(found.kind())
            .setIsLease(found.isLease())
            .setSummary(explanation.text())
            .setRemainingMillis(explanation.remainingMillis())
            .setIsPartial(found.coverage() != Coverage.COMPLETE)
            .setCount(found.queue().size())
            .setWaiting(found.waiting())
            .setMatching(page.matching())
            .setOffset(page.offset())
            .setInstances(found.surroundings().instances())
            .setMoreEnds(found.ends().size() > ENDS_MAX)
            .addAllSilentMembers(seen.silentMembers());
    LockQueue.Blocked blocked = found.surroundings().blocked();
    if (blocked != null) {
      response.setBlocker(HolderMessages.blocker(blocked));
    }
    page.keys().forEach(leased -> response.addHolds(messages.hold(leased, seen)));
    found.ends().stream().limit(ENDS_MAX).forEach(end -> response.addEnds(messages.end(end, seen)));
    for (Hold.Builder hold : response.getHoldsBuilderList()) {
      HolderMessages.addNote(notes, hold);
      // Without a leader no holder can renew, so none is to blame.
      if (explanation.remainingMillis() >= 0 && hold.getTtlMillis() > 0) {
        long left =
            hold.getLeaseId() == found.queue().get(0).leaseId()
                ? explanation.remainingMillis()
                : -1;
        hold.setStatus(
            seen.status(hold.getLeaseId(), hold.getTtlMillis(), left, explanation.nowMillis()));
      }
    }
    if (!found.isLease() && !found.queue().isEmpty()) {
      Hold.Builder holder = messages.hold(found.queue().get(0), seen).toBuilder();
      HolderMessages.addNote(notes, holder);
      if (holder.hasHandOver()) {
        response.setSummary(
            response.getSummary()
                + " "
                + explanation.handOver(holder.getHandOver(), holder.getMissedHandOver()));
      }
    }
    return response;
  }

  private void remaining(List<LeasedKey> keys, Consumer<Long> done) {
    if (keys.isEmpty() || !router.knowsLeader()) {
      done.accept(-1L);
      return;
    }
    router.remaining(
        keys.get(0).leaseId(),
        Reply.of(left -> done.accept(left.remainingMillis()), failure -> done.accept(-1L)));
  }
}
