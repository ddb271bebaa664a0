package io.leasehold.core.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.ArrayList;
import java.util.List;

/** Grants, revokes and checkpoints leases, in memory and in the store. Apply thread. */
final class LeaseCommands {
  private final StateStore store;
  private final LeaseTable leases;
  private final KeySpace keys;
  private final AccessControl access;
  private final AlarmTable alarms;
  private final ClusterFacts cluster;
  private final LockNotes notes;
  private final RecentReleases releases;
  private final EventRecorder recorder;
  private final LeaseChangeListener listener;
  private long hash;

  LeaseCommands(
      StateStore store,
      LeaseTable leases,
      KeySpace keys,
      AccessControl access,
      AlarmTable alarms,
      ClusterFacts cluster,
      LockNotes notes,
      RecentReleases releases,
      EventRecorder recorder,
      LeaseChangeListener listener) {
    this.store = store;
    this.leases = leases;
    this.keys = keys;
    this.access = access;
    this.alarms = alarms;
    this.cluster = cluster;
    this.notes = notes;
    this.releases = releases;
    this.recorder = recorder;
    this.listener = listener;
  }

  /** Fills the empty table from the store. Users and the cluster version must be loaded. */
  void reload() {
    leases.timeReaches(store.leaseTimeMillis());
    hash = RecordHash.ofTime(leases.timeMillis());
    store.forEachLease(
        (leaseId, ttlMillis, endMillis, holder) -> {
          Lease lease =
              access.newLease(leaseId, ttlMillis, endMillis, holder, cluster.recordsEvents());
          leases.put(lease);
          hash += RecordHash.of(lease);
        });
  }

  long hash() {
    return hash;
  }

  /** Returns the operations on leases that exist for one lock. */
  LockTable.OwnLeases ofLocks() {
    return new LockTable.OwnLeases() {
      @Override
      public void grant(Command.Grant grant, ClientIdentity client) {
        create(grant, holderOf(grant, client).forOneLock());
      }

      @Override
      public void revoke(long leaseId) {
        var revoke =
            new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED);
        LeaseCommands.this.revoke(0, revoke, true);
      }
    };
  }

  Outcome grant(Command.Grant grant, ClientIdentity client) {
    KeyRefusal why = alarms.refusal(true);
    if (why != null) {
      return new Outcome.KeysRefused(why, keys.revision());
    }
    if (leases.get(grant.leaseId()) != null) {
      return new Outcome.LeaseExists(grant.leaseId());
    }
    create(grant, holderOf(grant, client));
    return new Outcome.Granted(grant.leaseId(), grant.ttlMillis());
  }

  private Holder holderOf(Command.Grant grant, ClientIdentity client) {
    long userId = access.idOf(client.user());
    return cluster.recordsEvents()
        ? new Holder(client.user(), userId, client.host(), grant.description())
        : Holder.ofUser(userId);
  }

  private void create(Command.Grant grant, Holder holder) {
    Lease lease =
        access.newLease(grant.leaseId(), grant.ttlMillis(), 0, holder, cluster.recordsEvents());
    store.putLease(lease.id(), lease.ttlMillis(), 0, lease.holder());
    hash += RecordHash.of(lease);
    // Insert first: a thread that does not find the lease in the table can rely on the listener
    // being notified later (see PendingRevokes). Until then the lease has no deadline.
    lease.beginGrant();
    leases.put(lease);
    recorder.granted(lease);
    listener.granted(lease);
    lease.endGrant();
  }

  @CanIgnoreReturnValue
  Outcome revoke(long entryTerm, Command.Revoke revoke, boolean isRelease) {
    if (isFencedOff(revoke.fenceTerm(), entryTerm)) {
      return new Outcome.Fenced(revoke.fenceTerm(), entryTerm);
    }
    // Expired leases end despite alarms, since their keys are clients' locks.
    KeyRefusal why = revoke.cause() == RevokeCause.EXPIRED ? null : alarms.refusal(false);
    if (why != null) {
      return new Outcome.KeysRefused(why, keys.revision());
    }
    EndCause cause = revoke.cause() == RevokeCause.EXPIRED ? EndCause.EXPIRED : EndCause.REVOKED;
    LeaseIds ids = revoke.leaseIds();
    List<Lease> ended = new ArrayList<>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      Lease lease = leases.remove(ids.get(i));
      if (lease != null) {
        if (ended.isEmpty()) {
          recorder.endsBegin(cause);
        }
        recorder.endBegins(lease);
        hash -= RecordHash.of(lease);
        store.deleteLease(lease.id());
        access.ended(lease);
        notes.leaseEnded(lease.id());
        if (!isRelease && lease.holder().isForOneLock()) {
          releases.ended(lease.id());
        }
        if (lease.mayHaveKeys()) {
          keys.leaseEnded(lease.id()); // a disk look-up, which most leases can skip
        }
        if (lease.id() == LockDelay.LEASE_ID) {
          keys.reviewWaiters();
        }
        lease.markGone();
        ended.add(lease);
        recorder.endComplete();
      }
    }
    if (!ended.isEmpty()) {
      recorder.endsComplete(cause, ended);
      listener.revoked(ended);
    }
    return new Outcome.Revoked(ended.size(), keys.revision());
  }

  Outcome checkpoint(long entryTerm, Command.Checkpoint checkpoint) {
    if (isFencedOff(checkpoint.fenceTerm(), entryTerm)) {
      return new Outcome.Fenced(checkpoint.fenceTerm(), entryTerm);
    }
    timeReaches(checkpoint.timeMillis());
    // Remaining times are relative to the command's lease time, which may be long past.
    long timeMillis = checkpoint.timeMillis() == 0 ? leases.timeMillis() : checkpoint.timeMillis();
    LeaseIds ids = checkpoint.leaseIds();
    List<Lease> changed = new ArrayList<>(ids.size());
    for (int i = 0; i < ids.size(); i++) {
      Lease lease = leases.get(ids.get(i));
      if (lease != null) {
        hash -= RecordHash.of(lease);
        long remaining = Math.min(checkpoint.remainingMillis().get(i), lease.ttlMillis());
        leases.recordEnd(lease, remaining == 0 ? 0 : timeMillis + remaining);
        hash += RecordHash.of(lease);
        store.putLease(lease.id(), lease.ttlMillis(), lease.endMillis(), lease.holder());
        changed.add(lease);
      }
    }
    if (!changed.isEmpty()) {
      listener.checkpointed(changed);
    }
    return new Outcome.Checkpointed(changed.size());
  }

  private void timeReaches(long timeMillis) {
    if (timeMillis > leases.timeMillis()) {
      hash -= RecordHash.ofTime(leases.timeMillis());
      leases.timeReaches(timeMillis);
      hash += RecordHash.ofTime(timeMillis);
      store.putLeaseTime(timeMillis);
    }
  }

  private static boolean isFencedOff(long fenceTerm, long entryTerm) {
    return fenceTerm != Command.NOT_FENCED && fenceTerm != entryTerm;
  }
}
