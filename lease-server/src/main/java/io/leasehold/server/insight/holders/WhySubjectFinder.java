package io.leasehold.server.insight.holders;

import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.insight.holders.WhySubject.Coverage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the current and past holders of a name, a key or a lease on this member. Reads the disk;
 * any thread.
 */
final class WhySubjectFinder {
  /** Maximum past holders reported. */
  static final int ENDS_MAX = 20;

  /** Maximum holders and waiters reported at once. */
  static final int LISTED_MAX = 100;

  /** Maximum ended leased keys scanned to find the past holders: these include waiters. */
  private static final int ENDS_READ_MAX = 2000;

  /** Maximum keys scanned for one name, or for one lease. */
  private static final int KEYS_MAX = 200_000;

  private final ReplicatedState state;
  private final LeaseTable leases;
  private final CurrentKeys present;
  private final EndedKeys past;

  WhySubjectFinder(ReplicatedState state) {
    this.state = state;
    this.leases = state.leases();
    this.present = new CurrentKeys(leases);
    this.past = new EndedKeys(state);
  }

  /**
   * Finds a subject.
   *
   * @param wanted chooses between the queue of a name and its instances; may be unspecified
   */
  WhySubject find(KeyReadTransaction view, Visibility visibility, String subject, HoldKind wanted) {
    WhySubject found = findName(view, visibility, subject, ByteArray.utf8(subject), wanted);
    Long leaseId = LeasedKey.parseId(subject, 16);
    if (!found.isUnknown() || leaseId == null) {
      return found;
    }
    WhySubject lease = findLease(view, visibility, subject, leaseId);
    // A word such as "db" is hexadecimal too.
    return lease.isUnknown() && subject.length() != LeasedKey.idOf(0).length() ? found : lease;
  }

  private WhySubject findName(
      KeyReadTransaction view,
      Visibility visibility,
      String subject,
      ByteArray name,
      HoldKind wanted) {
    if (name.isEmpty()) {
      return new WhySubject(
          subject,
          subject,
          HoldKind.HOLD_KIND_UNSPECIFIED,
          false,
          Coverage.COMPLETE,
          List.of(),
          List.of(),
          WhySubject.Surroundings.NONE);
    }
    CurrentKeys.Keys now = present.ofName(view, name, visibility::isVisible, KEYS_MAX);
    List<LeasedKey.End> ends =
        past.find(
            leased ->
                (leased.key().key().equals(name) || leased.role().name().equals(name))
                    && visibility.isVisible(leased),
            ENDS_READ_MAX);
    Predicate<LeasedKey> isRival =
        leased -> leased.role().isRival() && leased.role().name().equals(name);
    boolean hasQueue =
        !now.rivals().isEmpty() || ends.stream().map(LeasedKey.End::leased).anyMatch(isRival);
    Coverage coverage =
        !visibility.mayRead(CurrentKeys.below(name))
            ? Coverage.RESTRICTED
            : now.isComplete() ? Coverage.COMPLETE : Coverage.TOO_MANY_KEYS;
    if (wanted == HoldKind.HOLD_KIND_UNSPECIFIED ? hasQueue : wanted != HoldKind.SERVICE) {
      HoldHistory history =
          new HoldHistory(
              WaitRule.of(state.clusterVersion()),
              only(ends, isRival),
              ends.size() >= ENDS_READ_MAX);
      return findQueue(view, subject, name, coverage, now, history);
    }

    List<LeasedKey> instances = new ArrayList<>(now.instances());
    LeasedKey self = present.ofKey(view, name);
    if (self != null && !self.role().name().equals(name) && visibility.isVisible(self)) {
      instances.add(self);
    }
    List<LeasedKey.End> own = only(ends, isRival.negate());
    KeyRole role = firstRole(instances, own);
    boolean isOneKey = role != null && !role.name().equals(name);
    if (role != null && role.isRival()) {
      // Only the whole queue shows whether a key holds the lock or waits for it.
      return findName(view, visibility, subject, role.name(), role.kind());
    }
    instances
        .subList(0, Math.min(instances.size(), 1))
        .replaceAll(leased -> CurrentKeys.withTime(view, leased));
    return new WhySubject(
        subject,
        text(name),
        role == null ? HoldKind.HOLD_KIND_UNSPECIFIED : HoldKind.SERVICE,
        false,
        isOneKey ? Coverage.COMPLETE : coverage,
        instances,
        withoutHarmlessRestores(instances, own),
        WhySubject.Surroundings.NONE);
  }

  private WhySubject findQueue(
      KeyReadTransaction view,
      String subject,
      ByteArray name,
      Coverage coverage,
      CurrentKeys.Keys now,
      HoldHistory history) {
    boolean isComplete = coverage == Coverage.COMPLETE;
    LockQueue queue =
        isComplete
            ? LockQueue.of(view, state, now.rivals(), now.foreign())
            : LockQueue.ofSome(now.rivals());
    List<LeasedKey> keys = new ArrayList<>(queue.keys());
    for (int i = 0; i < Math.min(keys.size(), LISTED_MAX); i++) {
      LeasedKey key = CurrentKeys.withTime(view, keys.get(i));
      boolean isKnown =
          key.state() == Hold.State.HOLDING
              && (i > 0 || !present.wasBlocked(view, key, history.rule()));
      keys.set(i, isKnown ? key.in(key.state(), history.acquiredMillis(key)) : key);
    }
    // Restores may be left out below.
    int most =
        ENDS_MAX + 1 + (int) history.ends().stream().filter(LeasedKey.End::isRestore).count();
    List<LeasedKey.End> ends =
        new ArrayList<>(
            history.formerHolders(
                keys,
                (ended, mayBeRecipe) ->
                    present.wasBlocked(view, ended, history.rule(), mayBeRecipe),
                most));
    if (!isComplete) {
      ends.replaceAll(end -> end.of(end.leased().in(Hold.State.HOLDING_OR_WAITING, 0)));
    }
    KeyRole role = firstRole(now.rivals(), history.ends());
    return new WhySubject(
        subject,
        text(name),
        role == null ? HoldKind.HOLD_KIND_UNSPECIFIED : role.kind(),
        false,
        coverage,
        keys,
        withoutHarmlessRestores(keys, ends),
        new WhySubject.Surroundings(history.rule(), queue.blocked(), now.instances().size()));
  }

  /** Returns the restores, and the ends of wanted keys. */
  private static List<LeasedKey.End> only(List<LeasedKey.End> ends, Predicate<LeasedKey> isWanted) {
    return ends.stream().filter(end -> end.isRestore() || isWanted.test(end.leased())).toList();
  }

  private static @Nullable KeyRole firstRole(List<LeasedKey> keys, List<LeasedKey.End> ends) {
    return Stream.concat(
            keys.stream(), ends.stream().filter(end -> !end.isRestore()).map(LeasedKey.End::leased))
        .findFirst()
        .map(LeasedKey::role)
        .orElse(null);
  }

  private static String text(ByteArray name) {
    return new String(name.array(), StandardCharsets.UTF_8);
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
    keys.subList(0, Math.min(keys.size(), 1)).replaceAll(leased -> present.withValue(view, leased));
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
        mayBeLost ? ends.stream().limit(1).toList() : own,
        WhySubject.Surroundings.NONE);
  }
}
