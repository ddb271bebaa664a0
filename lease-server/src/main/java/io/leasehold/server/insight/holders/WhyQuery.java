package io.leasehold.server.insight.holders;

import io.grpc.Status;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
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
 * Answers the RPC Why: finds who holds a lock, an election, a service, a key or a lease, who waits,
 * and who held it before. Any thread.
 */
final class WhyQuery {
  /** Maximum past holders reported. */
  private static final int ENDS_MAX = 20;

  /** Maximum ended leased keys scanned to find them: these include waiters. */
  private static final int ENDS_READ_MAX = 2000;

  /** Maximum holders and waiters reported. */
  private static final int LISTED_MAX = 100;

  /** Maximum keys scanned for one name, or for one lease. */
  private static final int KEYS_MAX = 200_000;

  /** Maximum length of a subject in a refusal, which travels in a header. */
  private static final int SUBJECT_LENGTH_MAX = 200;

  /** Runs a task just after a client has had time to answer a ping. */
  private static final Executor AFTER_PING =
      CompletableFuture.delayedExecutor(1100, TimeUnit.MILLISECONDS);

  private final LeaseTable leases;
  private final LockNotes notes;
  private final CurrentKeys present;
  private final EndedKeys past;
  private final LastRenewalQuery contacts;
  private final RequestRouter router;
  private final HolderMessages messages;
  private final WallClock clock;

  WhyQuery(
      ReplicatedState state, LastRenewalQuery contacts, RequestRouter router, WallClock clock) {
    this.leases = state.leases();
    this.notes = state.locks().notes();
    this.present = new CurrentKeys(leases);
    this.past = new EndedKeys(state);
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
      String subject,
      ZoneId zone,
      boolean isStale,
      Consumer<WhyResponse.Builder> done,
      Consumer<Status> refused) {
    WhySubject found = find(view, visibility, subject);
    if (found.isUnknown() && !mayKnowAbsence(visibility, subject)) {
      refused.accept(
          EtcdError.PERMISSION_DENIED.because(
              "you do not have permission to read "
                  + Words.shortened(subject, SUBJECT_LENGTH_MAX)));
      return;
    }
    String lastRun = LastRun.describe(view, visibility, found.name());
    Consumer<WhyExplanation> respond =
        explanation -> {
          WhyResponse.Builder response = response(explanation).setIsStale(isStale);
          done.accept(response.setSummary(response.getSummary() + lastRun));
        };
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
    if (subject.length() == LeasedKey.idOf(0).length() && leaseId(subject) != null) {
      return visibility.seesAllLeases();
    }
    ByteArray name = ByteArray.utf8(subject);
    return visibility.mayRead(CurrentKeys.below(name))
        || visibility.mayRead(KeyBounds.single(name));
  }

  private void explain(
      WhySubject found, ZoneId zone, boolean isStale, Consumer<WhyExplanation> done) {
    Set<Long> leaseIds = new LinkedHashSet<>();
    Stream.concat(
            found.queue().stream().limit(LISTED_MAX),
            found.ends().stream().limit(ENDS_MAX).map(LeasedKey.End::leased))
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

  private WhyResponse.Builder response(WhyExplanation explanation) {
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
            .setMoreEnds(found.ends().size() > ENDS_MAX)
            .addAllSilentMembers(seen.silentMembers());
    found.queue().stream()
        .limit(LISTED_MAX)
        .forEach(leased -> response.addHolds(messages.hold(leased, seen)));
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
    if (KeyRole.isQueue(found.kind()) && !found.queue().isEmpty()) {
      response.getHoldsBuilder(0).setAcquiredMillis(explanation.heldSince());
      Hold.Builder holder = response.getHoldsBuilder(0);
      if (holder.hasHandOver()) {
        Lease lease = leases.get(holder.getLeaseId());
        response.setSummary(
            response.getSummary()
                + " "
                + explanation.handOver(
                    holder.getHandOver(), lease != null && lease.areRenewalsStopped()));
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

  private WhySubject find(KeyReadTransaction view, Visibility visibility, String subject) {
    WhySubject found = findName(view, visibility, subject, ByteArray.utf8(subject));
    Long leaseId = leaseId(subject);
    if (!found.isUnknown() || leaseId == null) {
      return found;
    }
    WhySubject lease = findLease(view, visibility, subject, leaseId);
    // A word such as "db" is hexadecimal too.
    return lease.isUnknown() && subject.length() != LeasedKey.idOf(0).length() ? found : lease;
  }

  private WhySubject findName(
      KeyReadTransaction view, Visibility visibility, String subject, ByteArray name) {
    CurrentKeys.Queue current =
        name.isEmpty()
            ? new CurrentKeys.Queue(List.of(), true)
            : present.ofName(view, name, visibility::isVisible, KEYS_MAX);
    List<LeasedKey.End> ends =
        past.find(
            leased ->
                (leased.key().key().equals(name) || CurrentKeys.roleOf(leased).name().equals(name))
                    && !leased.key().key().isEmpty()
                    && visibility.isVisible(leased),
            ENDS_READ_MAX);
    KeyRole role =
        Stream.concat(
                current.keys().stream(),
                ends.stream().filter(end -> !end.isRestore()).map(LeasedKey.End::leased))
            .findFirst()
            .map(CurrentKeys::roleOf)
            .orElse(new KeyRole(HoldKind.HOLD_KIND_UNSPECIFIED, name));
    boolean isOneKey = !role.name().equals(name);
    if (isOneKey && role.kind() != HoldKind.SERVICE) {
      // Only the whole queue shows whether a key holds the lock or waits for it.
      return findName(view, visibility, subject, role.name());
    }
    List<LeasedKey> queue = new ArrayList<>(current.keys());
    queue
        .subList(0, Math.min(queue.size(), LISTED_MAX))
        .replaceAll(leased -> CurrentKeys.withTime(view, leased));
    boolean isReadable = isOneKey || visibility.mayRead(CurrentKeys.below(name));
    return new WhySubject(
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
  private static List<LeasedKey.End> withoutHarmlessRestores(
      List<LeasedKey> keys, List<LeasedKey.End> ends) {
    List<LeasedKey.End> told = new ArrayList<>();
    LeasedKey next = keys.isEmpty() ? null : keys.get(0);
    for (LeasedKey.End end : ends) {
      if (!end.isRestore() || next == null || next.key().sinceMillis() > end.millis()) {
        told.add(end);
        next = end.leased();
      }
    }
    return told;
  }

  private WhySubject findLease(
      KeyReadTransaction view, Visibility visibility, String subject, long leaseId) {
    Lease lease = leases.get(leaseId);
    List<LeasedKey> all = lease == null ? List.of() : present.ofLease(view, lease, KEYS_MAX + 1);
    List<LeasedKey> keys = new ArrayList<>(all);
    keys.removeIf(leased -> !visibility.isVisible(leased));
    Coverage coverage =
        keys.size() < all.size()
            ? Coverage.RESTRICTED
            : all.size() > KEYS_MAX ? Coverage.TOO_MANY_KEYS : Coverage.COMPLETE;
    if (lease != null && keys.isEmpty() && visibility.isOwn(lease.holder())) {
      keys.add(new LeasedKey(leaseId, lease.holder(), LeasedKey.NO_KEY));
    }
    keys.subList(0, Math.min(keys.size(), LISTED_MAX))
        .replaceAll(leased -> present.withValue(view, leased));
    List<LeasedKey.End> ends =
        past.find(
            leased -> leased.leaseId() == leaseId && visibility.isVisible(leased), ENDS_MAX + 1);
    List<LeasedKey.End> own = ends.stream().filter(end -> !end.isRestore()).toList();
    // It may have been granted after the backup, from which the cluster was restored later.
    boolean mayBeLost = lease == null && own.isEmpty();
    return new WhySubject(
        subject,
        subject,
        HoldKind.HOLD_KIND_UNSPECIFIED,
        true,
        coverage,
        keys,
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
