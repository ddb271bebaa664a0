package io.leasehold.core.state;

import static java.util.Objects.requireNonNull;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.Outcome.HandOverResult;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.List;

/**
 * Applies the requests that a holder hand over, and their deadlines. Neither deletes the holder's
 * key, and the order of a queue stays that of create revisions. Apply thread.
 */
final class HandOvers {
  /** The keys of a queue that a request considers. It must be equal on all members. */
  static final int QUEUE_MAX = 1000;

  private final KeySpace keys;
  private final LeaseTable leases;
  private final LockTable locks;
  private final LockNotes notes;
  private final EventRecorder recorder;

  HandOvers(
      KeySpace keys, LeaseTable leases, LockTable locks, LockNotes notes, EventRecorder recorder) {
    this.keys = keys;
    this.leases = leases;
    this.locks = locks;
    this.notes = notes;
    this.recorder = recorder;
  }

  Outcome ask(Command.HandOver ask, ClientIdentity by, long millis) {
    List<VersionedKeyValue> queue = keys.queues().oldest(ask.rule(), QUEUE_MAX);
    if (queue.isEmpty() || queue.get(0).leaseId() == 0) {
      return refused(HandOverResult.NOT_HELD);
    }
    VersionedKeyValue holder = queue.get(0);
    if (ask.rule().isOfReadWriteLock(holder.key())
        || !locks.holds(ask.rule(), holder.createRevision())) {
      return refused(HandOverResult.NOT_HELD);
    } else if (ask.token() != 0
        && (ask.token() != holder.createRevision() || ask.leaseId() != holder.leaseId())) {
      return refused(HandOverResult.NOT_HELD);
    } else if (ask.withinMillis() != 0 && !isTold(holder)) {
      return refused(HandOverResult.NOT_TOLD);
    } else if (ask.toToken() == 0) {
      record(holder, ask.reason(), by, ByteArray.EMPTY, millis, ask.withinMillis());
      return done(holder, 0);
    }
    int position =
        queue.stream().map(VersionedKeyValue::createRevision).toList().indexOf(ask.toToken());
    if (position < 1) {
      boolean isBeyond =
          queue.size() == QUEUE_MAX && ask.toToken() > queue.get(QUEUE_MAX - 1).createRevision();
      return refused(isBeyond ? HandOverResult.TOO_MANY_AHEAD : HandOverResult.NO_SUCH_WAITER);
    }
    VersionedKeyValue next = queue.get(position);
    List<VersionedKeyValue> ahead = queue.subList(1, position);
    if (ask.token() == 0) {
      return byPriority(ask, holder, ahead, next, by, millis);
    } else if (!ahead.stream().allMatch(one -> canStepBack(ask, one))) {
      return refused(HandOverResult.WAITER_AHEAD);
    }
    return stepBack(
        holder,
        ahead,
        () -> record(holder, ask.reason(), by, next.key(), millis, ask.withinMillis()));
  }

  private Outcome byPriority(
      Command.HandOver ask,
      VersionedKeyValue holder,
      List<VersionedKeyValue> ahead,
      VersionedKeyValue next,
      ClientIdentity by,
      long millis) {
    int priority = notes.of(next).priority();
    LockNote held = notes.of(holder);
    HandOverRecord pending = held.request();
    // An operator's choice goes first.
    if (pending != null && ahead.stream().anyMatch(one -> pending.to().equals(one.key()))) {
      return refused(HandOverResult.WAITER_AHEAD);
    }
    return stepBack(
        holder,
        ahead.stream()
            .filter(one -> notes.of(one).priority() < priority && canStepBack(ask, one))
            .toList(),
        () -> {
          if (pending == null && held.priority() < priority) {
            record(
                holder,
                "a candidate has the higher priority " + priority,
                by,
                ByteArray.EMPTY,
                millis,
                0);
          }
        });
  }

  /**
   * Only the member that serves a request of the service Locks can tell the waiter its new token. A
   * numbered key may hold a permit or a share, although it is not the oldest.
   */
  private boolean canStepBack(Command.HandOver ask, VersionedKeyValue waiter) {
    return waiter.key().equals(ask.rule().key(waiter.leaseId(), 0))
        && keys.attachmentOf(waiter).attempt() != 0;
  }

  private Outcome stepBack(
      VersionedKeyValue holder, List<VersionedKeyValue> waiters, Runnable then) {
    long bytes = 0;
    for (VersionedKeyValue waiter : waiters) {
      bytes += requireNonNull(keys.queues().get(waiter.key(), keys.revision())).value().length();
      if (bytes > Command.HandOver.VALUE_BYTES_MAX) {
        return refused(HandOverResult.TOO_MANY_AHEAD);
      }
    }
    for (VersionedKeyValue waiter : waiters) {
      LockNote note = notes.of(waiter);
      keys.requeue(waiter);
      notes.put(note.steppedBackFrom(waiter.createRevision()));
    }
    then.run();
    return done(holder, waiters.size());
  }

  /** A later request never postpones or lifts a deadline, since it needs fewer rights. */
  private void record(
      VersionedKeyValue holder,
      String reason,
      ClientIdentity by,
      ByteArray to,
      long millis,
      long withinMillis) {
    LockNote note = notes.of(holder);
    HandOverRecord former = note.request();
    ByteArray next = to.isEmpty() && former != null ? former.to() : to;
    HandOverRecord request =
        new HandOverRecord(holder.createRevision(), reason, by, next, millis, withinMillis);
    if (former != null && former.deadlineMillis() < request.deadlineMillis()) {
      request =
          new HandOverRecord(
              former.token(),
              former.reason(),
              former.by(),
              next,
              former.millis(),
              former.withinMillis());
    }
    notes.put(note.withRequest(request));
    recorder.handOverAsked(holder.leaseId(), keys.attachmentOf(holder), request, false);
  }

  Outcome stopRenewals(Command.StopRenewals stop) {
    VersionedKeyValue holder = keys.queues().find(stop.key(), stop.token());
    HandOverRecord request = notes.of(stop.leaseId(), stop.key()).request();
    Lease lease = leases.get(stop.leaseId());
    if (holder == null
        || request == null
        || request.withinMillis() == 0
        || lease == null
        || lease.areRenewalsStopped()) {
      return refused(HandOverResult.NOT_HELD);
    }
    notes.put(LockNote.empty(lease.id(), ByteArray.EMPTY));
    recorder.handOverAsked(lease.id(), keys.attachmentOf(holder), request, true);
    return done(holder, 0);
  }

  private boolean isTold(VersionedKeyValue holder) {
    return keys.attachmentOf(holder).isFollowed();
  }

  private Outcome done(VersionedKeyValue holder, int steppedBack) {
    return new Outcome.HandOverDecided(
        HandOverResult.DONE,
        isTold(holder),
        steppedBack,
        notes.of(holder).request(),
        keys.revision());
  }

  private Outcome refused(HandOverResult why) {
    return new Outcome.HandOverDecided(why, false, 0, null, keys.revision());
  }
}
