package io.leasehold.server.insight;

import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.Replica;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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

  /** The current queue and the past holders, as found on this member. */
  private record Found(HoldKind kind, List<LeaseHold> queue, List<LeaseHold.End> ends) {
    /** Returns the part of the queue that is sent. */
    List<LeaseHold> holds() {
      return queue.subList(0, Math.min(queue.size(), HOLDS_MAX));
    }
  }

  /**
   * Finds the answer, and asks the other members for their records.
   *
   * @param isStale whether no leader has confirmed the view, so that none is asked
   * @param done called once, on any thread
   */
  void answer(
      KeyReadTransaction view,
      Visibility visibility,
      String subject,
      ZoneId zone,
      boolean isStale,
      Consumer<WhyResponse.Builder> done) {
    Found found = find(view, visibility, subject);
    Set<Long> leaseIds = new LinkedHashSet<>();
    Stream.concat(found.holds().stream(), found.ends().stream().map(LeaseHold.End::held))
        .forEach(held -> leaseIds.add(held.leaseId()));
    contacts.ask(
        leaseIds,
        seen ->
            remaining(
                isStale ? List.of() : found.holds(),
                left -> {
                  HoldExplanation explanation =
                      new HoldExplanation(
                          subject,
                          found.kind(),
                          found.queue(),
                          found.ends(),
                          seen,
                          left,
                          clock.millis(),
                          zone);
                  WhyResponse.Builder response =
                      WhyResponse.newBuilder()
                          .setKind(found.kind())
                          .setSummary(explanation.text())
                          .setRemainingMillis(left)
                          .setIsStale(isStale)
                          .setCount(found.queue().size())
                          .setWaiting(QueueOrder.waiting(found.kind(), found.queue()))
                          .addAllSilentMembers(seen.silentMembers());
                  found.holds().forEach(held -> response.addHolds(messages.hold(held, seen)));
                  found.ends().forEach(end -> response.addEnds(messages.end(end, seen)));
                  if (explanation.isQueue() && !found.queue().isEmpty()) {
                    response.getHoldsBuilder(0).setAcquiredMillis(explanation.heldSince());
                  }
                  done.accept(response);
                }));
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

  private Found find(KeyReadTransaction view, Visibility visibility, String subject) {
    ByteArray name = ByteArray.utf8(subject);
    List<LeaseHold> holds =
        name.isEmpty() ? List.of() : present.ofName(view, name, visibility::isVisible);
    List<LeaseHold.End> ends =
        past.find(
            held ->
                (held.key().key().equals(name) || CurrentHolds.roleOf(held).name().equals(name))
                    && !held.key().key().isEmpty()
                    && visibility.isVisible(held),
            ENDS_READ_MAX);
    Long leaseId = leaseId(subject);
    LeaseHold example =
        Stream.concat(
                holds.stream(),
                ends.stream().filter(end -> !end.isRestore()).map(LeaseHold.End::held))
            .findFirst()
            .orElse(null);
    if (example == null && leaseId != null) {
      return findLease(view, visibility, leaseId);
    }
    HoldKind kind =
        example == null ? HoldKind.HOLD_KIND_UNSPECIFIED : CurrentHolds.roleOf(example).kind();
    List<LeaseHold> queue = new ArrayList<>(holds);
    queue
        .subList(0, Math.min(queue.size(), HOLDS_MAX))
        .replaceAll(held -> CurrentHolds.withTime(view, held));
    List<LeaseHold.End> former =
        QueueOrder.formerHolders(kind, queue, withoutHarmlessRestores(queue, ends));
    return new Found(kind, queue, former.stream().limit(ENDS_MAX).toList());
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

  private Found findLease(KeyReadTransaction view, Visibility visibility, long leaseId) {
    Lease lease = leases.get(leaseId);
    List<LeaseHold> holds =
        lease == null
            ? List.of()
            : present.ofLease(view, lease, HOLDS_MAX).stream()
                .filter(visibility::isVisible)
                .toList();
    List<LeaseHold.End> ends =
        past.find(held -> held.leaseId() == leaseId && visibility.isVisible(held), ENDS_MAX);
    List<LeaseHold.End> own = ends.stream().filter(end -> !end.isRestore()).toList();
    // It may have been granted after the backup, from which the cluster was restored later.
    boolean mayBeLost = lease == null && own.isEmpty();
    return new Found(
        HoldKind.HOLD_KIND_UNSPECIFIED, holds, mayBeLost ? ends.stream().limit(1).toList() : own);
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
