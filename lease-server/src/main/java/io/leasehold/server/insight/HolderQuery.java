package io.leasehold.server.insight;

import io.grpc.Status;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.text.Words;
import io.leasehold.raft.Replica;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.insight.SubjectHolds.Coverage;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds who holds a lock, an election, a service, a key or a lease, who waits, and who held it
 * before. Any thread.
 */
final class HolderQuery {
  /** Maximum past holders reported. */
  private static final int ENDS_MAX = 20;

  /** Maximum ended holds scanned to find them: these include waiters. */
  private static final int ENDS_READ_MAX = 2000;

  /** Maximum holders and waiters reported. */
  private static final int HOLDS_MAX = 100;

  /** Maximum keys scanned for one name, or for one lease. */
  private static final int KEYS_MAX = 200_000;

  /** Maximum length of a subject in a refusal, which travels in a header. */
  private static final int SUBJECT_LENGTH_MAX = 200;

  /** Runs a task just after a client has had time to answer a ping. */
  private static final Executor AFTER_PING =
      CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS);

  private final LeaseTable leases;
  private final CurrentHolds present;
  private final PastHolds past;
  private final LastRenewalQuery contacts;
  private final RequestRouter router;
  private final InsightMessages messages;
  private final WallClock clock;

  HolderQuery(Replica replica, LastRenewalQuery contacts, RequestRouter router, WallClock clock) {
    this.leases = replica.leases();
    this.present = new CurrentHolds(leases);
    this.past = new PastHolds(replica);
    this.contacts = contacts;
    this.router = router;
    this.messages = new InsightMessages(leases);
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
      String subject,
      ZoneId zone,
      boolean isStale,
      Consumer<WhyResponse.Builder> done,
      Consumer<Status> refused) {
    SubjectHolds found = find(view, visibility, subject);
    if (found.isUnknown() && !mayKnowAbsence(visibility, subject)) {
      refused.accept(
          EtcdError.PERMISSION_DENIED.because(
              "you do not have permission to read "
                  + Words.shortened(subject, SUBJECT_LENGTH_MAX)));
      return;
    }
    Consumer<HoldExplanation> respond =
        explanation -> done.accept(response(explanation).setIsStale(isStale));
    explain(
        found,
        zone,
        isStale,
        first -> {
          if (isStale || !first.awaitsPing()) {
            respond.accept(first);
          } else {
            AFTER_PING.execute(() -> explain(found, zone, false, respond));
          }
        });
  }

  /** Depends only on permissions, so that a refusal does not reveal whether the subject exists. */
  private static boolean mayKnowAbsence(Visibility visibility, String subject) {
    if (subject.length() == LeaseHold.idOf(0).length() && leaseId(subject) != null) {
      return visibility.seesAllLeases();
    }
    ByteArray name = ByteArray.utf8(subject);
    return visibility.mayRead(CurrentHolds.below(name))
        || visibility.mayRead(KeyBounds.single(name));
  }

  private void explain(
      SubjectHolds found, ZoneId zone, boolean isStale, Consumer<HoldExplanation> done) {
    Set<Long> leaseIds = new LinkedHashSet<>();
    Stream.concat(
            found.queue().stream().limit(HOLDS_MAX),
            found.ends().stream().limit(ENDS_MAX).map(LeaseHold.End::held))
        .forEach(held -> leaseIds.add(held.leaseId()));
    Lease first = found.queue().isEmpty() ? null : leases.get(found.queue().get(0).leaseId());
    long ttlMillis = first == null ? 0 : first.ttlMillis();
    contacts.ask(
        leaseIds,
        seen ->
            remaining(
                isStale ? List.of() : found.queue(),
                left ->
                    done.accept(
                        new HoldExplanation(found, seen, ttlMillis, left, clock.millis(), zone))));
  }

  private WhyResponse.Builder response(HoldExplanation explanation) {
    SubjectHolds found = explanation.found();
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
            .setMoreEnds(found.ends().size() > ENDS_MAX)
            .addAllSilentMembers(seen.silentMembers());
    found.queue().stream()
        .limit(HOLDS_MAX)
        .forEach(held -> response.addHolds(messages.hold(held, seen)));
    found.ends().stream().limit(ENDS_MAX).forEach(end -> response.addEnds(messages.end(end, seen)));
    for (Hold.Builder hold : response.getHoldsBuilderList()) {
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
    if (KeyRole.isQueue(found.kind()) && !found.queue().isEmpty()) {
      response.getHoldsBuilder(0).setAcquiredMillis(explanation.heldSince());
    }
    return response;
  }

  private void remaining(List<LeaseHold> holds, Consumer<Long> done) {
    if (holds.isEmpty() || !router.knowsLeader()) {
      done.accept(-1L);
      return;
    }
    router.remaining(
        holds.get(0).leaseId(),
        Reply.of(left -> done.accept(left.remainingMillis()), failure -> done.accept(-1L)));
  }

  private SubjectHolds find(KeyReadTransaction view, Visibility visibility, String subject) {
    SubjectHolds found = findName(view, visibility, subject, ByteArray.utf8(subject));
    Long leaseId = leaseId(subject);
    if (!found.isUnknown() || leaseId == null) {
      return found;
    }
    SubjectHolds lease = findLease(view, visibility, subject, leaseId);
    // A word such as "db" is hexadecimal too.
    return lease.isUnknown() && subject.length() != LeaseHold.idOf(0).length() ? found : lease;
  }

  private SubjectHolds findName(
      KeyReadTransaction view, Visibility visibility, String subject, ByteArray name) {
    CurrentHolds.Queue current =
        name.isEmpty()
            ? new CurrentHolds.Queue(List.of(), true)
            : present.ofName(view, name, visibility::isVisible, KEYS_MAX);
    List<LeaseHold.End> ends =
        past.find(
            held ->
                (held.key().key().equals(name) || CurrentHolds.roleOf(held).name().equals(name))
                    && !held.key().key().isEmpty()
                    && visibility.isVisible(held),
            ENDS_READ_MAX);
    KeyRole role =
        Stream.concat(
                current.holds().stream(),
                ends.stream().filter(end -> !end.isRestore()).map(LeaseHold.End::held))
            .findFirst()
            .map(CurrentHolds::roleOf)
            .orElse(new KeyRole(HoldKind.HOLD_KIND_UNSPECIFIED, name));
    boolean isOneKey = !role.name().equals(name);
    if (isOneKey && role.kind() != HoldKind.SERVICE) {
      // Only the whole queue shows whether a key holds the lock or waits for it.
      return findName(view, visibility, subject, role.name());
    }
    List<LeaseHold> queue = new ArrayList<>(current.holds());
    queue
        .subList(0, Math.min(queue.size(), HOLDS_MAX))
        .replaceAll(held -> CurrentHolds.withTime(view, held));
    boolean isReadable = isOneKey || visibility.mayRead(CurrentHolds.below(name));
    return new SubjectHolds(
        subject,
        new String(name.array(), StandardCharsets.UTF_8),
        role.kind(),
        false,
        !isReadable
            ? Coverage.RESTRICTED
            : current.isComplete() ? Coverage.COMPLETE : Coverage.TOO_MANY_KEYS,
        queue,
        QueueOrder.formerHolders(role.kind(), queue, withoutHarmlessRestores(queue, ends)));
  }

  /** Omits restores that the next holder survived. */
  private static List<LeaseHold.End> withoutHarmlessRestores(
      List<LeaseHold> holds, List<LeaseHold.End> ends) {
    List<LeaseHold.End> told = new ArrayList<>();
    LeaseHold next = holds.isEmpty() ? null : holds.get(0);
    for (LeaseHold.End end : ends) {
      if (!end.isRestore() || next == null || next.key().sinceMillis() > end.millis()) {
        told.add(end);
        next = end.held();
      }
    }
    return told;
  }

  private SubjectHolds findLease(
      KeyReadTransaction view, Visibility visibility, String subject, long leaseId) {
    Lease lease = leases.get(leaseId);
    List<LeaseHold> keys = lease == null ? List.of() : present.ofLease(view, lease, KEYS_MAX + 1);
    List<LeaseHold> holds = new ArrayList<>(keys);
    holds.removeIf(held -> !visibility.isVisible(held));
    Coverage coverage =
        holds.size() < keys.size()
            ? Coverage.RESTRICTED
            : keys.size() > KEYS_MAX ? Coverage.TOO_MANY_KEYS : Coverage.COMPLETE;
    if (lease != null && holds.isEmpty() && visibility.isOwn(lease.holder())) {
      holds.add(new LeaseHold(leaseId, lease.holder(), LeaseHold.NO_KEY));
    }
    holds
        .subList(0, Math.min(holds.size(), HOLDS_MAX))
        .replaceAll(held -> present.withValue(view, held));
    List<LeaseHold.End> ends =
        past.find(held -> held.leaseId() == leaseId && visibility.isVisible(held), ENDS_MAX + 1);
    List<LeaseHold.End> own = ends.stream().filter(end -> !end.isRestore()).toList();
    // It may have been granted after the backup, from which the cluster was restored later.
    boolean mayBeLost = lease == null && own.isEmpty();
    return new SubjectHolds(
        subject,
        subject,
        HoldKind.HOLD_KIND_UNSPECIFIED,
        true,
        coverage,
        holds,
        mayBeLost ? ends.stream().limit(1).toList() : own);
  }

  /** Parses a lease ID; null if the text is not one. */
  private static @Nullable Long leaseId(String text) {
    try {
      long leaseId = Long.parseUnsignedLong(text, 16);
      return leaseId == 0 ? null : leaseId;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
