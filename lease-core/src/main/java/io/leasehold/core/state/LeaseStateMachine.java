package io.leasehold.core.state;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.key.PrefixLimits;
import io.leasehold.core.key.PrefixLimits.PrefixLimit;
import io.leasehold.core.key.TxnOutcome;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.member.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed commands to leases, keys, users and members. Replicated state changes nowhere
 * else, on leader, follower and recovery alike.
 *
 * <p>Owns the table of live leases, the register of members, the alarms and the cluster's version,
 * and writes them through to the {@link StateStore}; keys are the {@link KeySpace}'s, and what
 * clients may do is decided by {@link AccessControl}. Confined to the apply thread. Reads no clock:
 * only the listener interprets time (rule S10). Every command that the log can carry has an
 * outcome; an exception means that the storage failed or that there is a bug, and the member must
 * stop.
 */
public final class LeaseStateMachine {
  private final LeaseTable leases = new LeaseTable();
  private final MemberTable members;
  private final TreeSet<AlarmRecord> alarms = new TreeSet<>();
  private final StateStore store;
  private final KeyStore keyStore;
  private final LeaseChangeListener listener;
  private final KeySpace keys;
  private final AccessControl access;
  private final RecentReleases releases;
  private final LockTable locks;
  private final LockNotes notes;
  private final HandOvers handOvers;
  private final EventRecorder recorder = new EventRecorder(leases);
  private final EventLog eventLog;
  private @Nullable EntryEvents events;

  /** The index of the last applied entry, if the caller supplied one. */
  private long lastIndex;

  private int clusterVersion = ClusterVersion.NONE;
  private @Nullable RestoreMarker restoration;
  private History history = History.NONE;

  /**
   * Hash of everything but the keys: the sum over all records, so that it can be updated
   * incrementally.
   */
  private long hash;

  /**
   * @param keyStore takes effect together with {@code store}
   */
  public LeaseStateMachine(
      StateStore store, KeyStore keyStore, LeaseChangeListener listener, KeyListener keyListener) {
    this(store, keyStore, listener, keyListener, KeySpace.DELETED_ONE_BY_ONE_MAX);
  }

  /**
   * Creates a state machine with a custom threshold for bulk deletion, for tests of leases with
   * many keys.
   *
   * @param deletedOneByOneMax see {@link KeySpace#DELETED_ONE_BY_ONE_MAX}
   */
  public LeaseStateMachine(
      StateStore store,
      KeyStore keyStore,
      LeaseChangeListener listener,
      KeyListener keyListener,
      int deletedOneByOneMax) {
    this.store = store;
    this.keyStore = keyStore;
    this.listener = listener;
    this.access = new AccessControl(store, keyStore, leases);
    this.eventLog = new EventLog(store);
    this.members = new MemberTable(store);
    this.keys =
        new KeySpace(
            keyStore,
            leaseId -> leases.get(leaseId) != null,
            this::willAttach,
            keyListener,
            deletedOneByOneMax);
    keys.observeAttachments(recorder);
    this.releases = new RecentReleases(store);
    this.notes = new LockNotes(store, leases);
    keys.observeDetachments(notes::remove);
    this.locks = new LockTable(keys, leases, new LeasesOfLocks(), releases, notes);
    this.handOvers = new HandOvers(keys, leases, notes, recorder);
  }

  private final class LeasesOfLocks implements LockTable.OwnLeases {
    @Override
    public void grant(Command.Grant grant, ClientIdentity client) {
      create(grant, holderOf(grant, client).forOneLock());
    }

    @Override
    public void revoke(long leaseId) {
      var unused =
          LeaseStateMachine.this.revoke(
              0,
              new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED),
              true);
    }
  }

  /** Reloads the state from the store, after it was opened or replaced by a snapshot. */
  public void reload() {
    leases.forEach(Lease::markGone);
    leases.clear();
    alarms.clear();
    keys.reload();
    releases.reload();
    leases.timeReaches(store.leaseTimeMillis());
    clusterVersion = store.clusterVersion();
    restoration = store.restoration();
    hash = RecordHash.ofTime(leases.timeMillis()) + RecordHash.ofClusterVersion(clusterVersion);
    history = store.history();
    hash += RecordHash.of(restoration) + RecordHash.of(history);
    access.reload();
    limitKeys();
    hash += access.hash();
    eventLog.reload();
    hash += eventLog.hash();
    lastIndex = eventLog.lastIndex();
    events = null;
    store.forEachLease(
        (leaseId, ttlMillis, endMillis, holder) -> {
          Lease lease = access.newLease(leaseId, ttlMillis, endMillis, holder, isRecordingEvents());
          leases.put(lease);
          hash += RecordHash.of(lease);
        });
    keyStore.forEachLeaseWithKeys(this::markKeysAttached);
    notes.reload();
    members.reload();
    hash += members.hash();
    store.forEachAlarm(
        alarm -> {
          alarms.add(alarm);
          hash += RecordHash.of(alarm);
        });
  }

  private void willAttach(long leaseId) {
    Lease lease = leases.get(leaseId);
    if (lease != null && !lease.mayHaveKeys()) {
      keyStore.willAttachFirst(leaseId);
      lease.markKeysAttached();
    }
  }

  private void markKeysAttached(long leaseId) {
    Lease lease = leases.get(leaseId);
    if (lease != null) {
      lease.markKeysAttached();
    }
  }

  /**
   * Applies the commands of one log entry, in order.
   *
   * @param index of the entry; higher than that of the one before
   * @param entryTerm term of the entry
   * @param timeMillis when the entry was proposed, in milliseconds since 1970 by the leader's
   *     clock. Recorded with events and with the deadlines of hand-overs
   * @return the outcome of each command
   */
  public List<Outcome> apply(
      long index, long entryTerm, long timeMillis, List<LoggedCommand> commands) {
    lastIndex = index;
    boolean isRecording = isRecordingEvents();
    keys.entryBegins(isRecording ? timeMillis : 0);
    recorder.entryBegins(index, timeMillis, isRecording);
    List<Outcome> outcomes = new ArrayList<>(commands.size());
    for (LoggedCommand command : commands) {
      recorder.commandBegins(command.client());
      KeyRefusal why = access.refusal(command);
      outcomes.add(why == null ? applyNext(entryTerm, timeMillis, command) : refused(why));
    }
    events = recorder.entryEnds(revision());
    if (events != null && !events.kept().isEmpty()) {
      hash -= eventLog.hash();
      eventLog.add(index, events.kept());
      hash += eventLog.hash();
    }
    return outcomes;
  }

  /** Members of earlier releases cannot read events, nor leases that describe their holders. */
  private boolean isRecordingEvents() {
    return clusterVersion >= ClusterVersion.EVENTS;
  }

  /** As {@link #apply(long, long, long, List)}, of an entry of which the time is not known. */
  public List<Outcome> apply(long entryTerm, List<LoggedCommand> commands) {
    return apply(lastIndex + 1, entryTerm, 0, commands);
  }

  /** Applies an entry with one command, as {@link #apply(long, List)}. */
  public Outcome apply(long entryTerm, LoggedCommand command) {
    return apply(entryTerm, List.of(command)).get(0);
  }

  /** Applies an entry with one command that names no client. */
  public Outcome apply(long entryTerm, Command command) {
    return apply(entryTerm, LoggedCommand.of(command));
  }

  /** Returns the events of the last applied entry; null if there were none. */
  public @Nullable EntryEvents events() {
    return events;
  }

  /** Returns the bytes that the keys of the last entry took in memory, roughly. */
  public long bytesTaken() {
    return keys.bytesTaken();
  }

  private Outcome applyNext(long entryTerm, long timeMillis, LoggedCommand logged) {
    Command command = logged.command();
    if (command instanceof Command.Grant grant) {
      return grant(grant, logged.client());
    } else if (command instanceof Command.Revoke revoke) {
      return revoke(entryTerm, revoke, false);
    } else if (command instanceof Command.Checkpoint checkpoint) {
      return checkpoint(entryTerm, checkpoint);
    } else if (command instanceof Command.RegisterMember register) {
      return changeMembers(() -> members.register(register));
    } else if (command instanceof Command.ChangeMembers change) {
      return changeMembers(() -> members.change(change.change()));
    } else if (command instanceof Command.Transact transact) {
      return transact(transact);
    } else if (command instanceof Command.Acquire acquire) {
      return isRaised(Alarm.CORRUPT)
          ? refused(KeyRefusal.CORRUPT)
          : locks.acquire(acquire, logged.client(), refusal(true));
    } else if (command instanceof Command.Release release) {
      return isRaised(Alarm.CORRUPT) ? refused(KeyRefusal.CORRUPT) : locks.release(release);
    } else if (command instanceof Command.HandOver ask) {
      return isRaised(Alarm.CORRUPT)
          ? refused(KeyRefusal.CORRUPT)
          : handOvers.ask(ask, logged.client(), timeMillis);
    } else if (command instanceof Command.StopRenewals stop) {
      return handOvers.stopRenewals(stop);
    } else if (command instanceof Command.Compact compact) {
      return compact(compact);
    } else if (command instanceof Command.SetAlarm setAlarm) {
      return setAlarm(setAlarm);
    } else if (command instanceof Command.ChangeAuth change) {
      return changeAuth(change);
    } else if (command instanceof Command.SetClusterVersion set) {
      return setClusterVersion(entryTerm, set);
    } else if (command instanceof Command.CompleteRestore complete) {
      return completeRestore(complete);
    } else if (command instanceof Command.BindHistory bind) {
      return bindHistory(bind);
    }
    throw new IllegalStateException("no rule for " + command);
  }

  /** Returns the live leases; other threads may look leases up in it. */
  public LeaseTable leases() {
    return leases;
  }

  public LockTable locks() {
    return locks;
  }

  /** Returns the revision of the key space. */
  public long revision() {
    return keys.revision();
  }

  /**
   * Returns a hash of the whole replicated state: equal on two members at the same applied index.
   */
  public long stateHash() {
    return hash + keys.hash() + releases.hash() + notes.hash();
  }

  public @Nullable MemberRecord member(String name) {
    return members.record(name);
  }

  /** Returns what members have registered, in order of names: the same list until it changes. */
  public List<MemberRecord> members() {
    return members.records();
  }

  /**
   * Returns current and former members in ID order: the same list until it changes. Empty until the
   * founding members are recorded.
   */
  public List<Membership> memberships() {
    return members.memberships();
  }

  /** Returns the active alarms, in order of alarms and then of members. */
  public List<AlarmRecord> alarms() {
    return List.copyOf(alarms);
  }

  /** Returns the version of the cluster, one of {@link ClusterVersion}. */
  public int clusterVersion() {
    return clusterVersion;
  }

  /**
   * Returns the pending restore that must complete before clients are served; null if there is
   * none.
   */
  public @Nullable RestoreMarker restoration() {
    return restoration;
  }

  /** Returns the history that the log belongs to. */
  public History history() {
    return history;
  }

  /** Returns the users, roles and limits. */
  public AuthState auth() {
    return access.auth();
  }

  private Outcome grant(Command.Grant grant, ClientIdentity client) {
    KeyRefusal why = refusal(true);
    if (why != null) {
      return refused(why);
    }
    if (leases.get(grant.leaseId()) != null) {
      return new Outcome.LeaseExists(grant.leaseId());
    }
    create(grant, holderOf(grant, client));
    return new Outcome.Granted(grant.leaseId(), grant.ttlMillis());
  }

  private Holder holderOf(Command.Grant grant, ClientIdentity client) {
    long userId = access.idOf(client.user());
    return isRecordingEvents()
        ? new Holder(client.user(), userId, client.host(), grant.description())
        : Holder.ofUser(userId);
  }

  private void create(Command.Grant grant, Holder holder) {
    Lease lease =
        access.newLease(grant.leaseId(), grant.ttlMillis(), 0, holder, isRecordingEvents());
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

  private Outcome revoke(long entryTerm, Command.Revoke revoke, boolean isRelease) {
    if (isFencedOff(revoke.fenceTerm(), entryTerm)) {
      return new Outcome.Fenced(revoke.fenceTerm(), entryTerm);
    }
    // Expired leases end despite alarms, since their keys are clients' locks.
    KeyRefusal why = revoke.cause() == RevokeCause.EXPIRED ? null : refusal(false);
    if (why != null) {
      return refused(why);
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
        lease.markGone();
        ended.add(lease);
        recorder.endComplete();
      }
    }
    if (!ended.isEmpty()) {
      recorder.endsComplete(cause, ended);
      listener.revoked(ended);
    }
    return new Outcome.Revoked(ended.size(), revision());
  }

  private Outcome checkpoint(long entryTerm, Command.Checkpoint checkpoint) {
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

  private Outcome changeMembers(Supplier<Outcome> change) {
    List<MemberRecord> before = members.records();
    hash -= members.hash();
    Outcome outcome = change.get();
    hash += members.hash();
    recordMembers(before);
    for (AlarmRecord alarm : alarms()) {
      if (members.wasRemoved(alarm.memberId())) {
        boolean unused = end(alarm);
      }
    }
    return outcome;
  }

  private void recordMembers(List<MemberRecord> before) {
    for (MemberRecord member : members.records()) {
      if (!before.contains(member)) {
        recorder.memberRegistered(member.name(), member.peerUrl());
      }
    }
    for (MemberRecord member : before) {
      if (members.record(member.name()) == null) {
        recorder.memberLeft(member.name());
      }
    }
  }

  private Outcome transact(Command.Transact transact) {
    KeyRefusal why = refusal(transact.txn().hasPut());
    if (why != null) {
      return refused(why);
    }
    TxnOutcome answer = keys.transact(transact.txn());
    if (answer instanceof TxnOutcome.Refused refused) {
      return refused(refused.why());
    }
    return new Outcome.Transacted(keys.revision(), ((TxnOutcome.Ran) answer).result());
  }

  private Outcome compact(Command.Compact compact) {
    KeyRefusal why = refusal(false);
    if (why == null) {
      why = keys.compact(compact.revision());
    }
    return why == null ? new Outcome.Compacted(compact.revision(), keys.revision()) : refused(why);
  }

  private Outcome setAlarm(Command.SetAlarm set) {
    boolean changed = false;
    if (set.raised()) {
      changed = raise(new AlarmRecord(set.memberId(), set.alarm()));
    } else if (set.memberId() != 0) {
      changed = end(new AlarmRecord(set.memberId(), set.alarm()));
    } else {
      for (AlarmRecord alarm : alarms()) {
        changed |= alarm.alarm() == set.alarm() && end(alarm);
      }
    }
    return new Outcome.AlarmSet(changed);
  }

  private Outcome changeAuth(Command.ChangeAuth change) {
    hash -= access.hash();
    Outcome outcome = access.change(change.change());
    hash += access.hash();
    limitKeys();
    return outcome;
  }

  private void limitKeys() {
    keys.limit(
        new PrefixLimits(
            access.keyLimits().stream()
                .map(limit -> new PrefixLimit(limit.subject(), limit.most()))
                .toList()));
  }

  private Outcome setClusterVersion(long entryTerm, Command.SetClusterVersion set) {
    if (set.version() > clusterVersion) {
      hash -= RecordHash.ofClusterVersion(clusterVersion);
      clusterVersion = set.version();
      hash += RecordHash.ofClusterVersion(clusterVersion);
      store.putClusterVersion(clusterVersion);
    }
    if (!set.leader().isEmpty()) {
      recorder.leaderChanged(entryTerm, set.leader());
    }
    return new Outcome.ClusterVersionSet(clusterVersion);
  }

  private Outcome completeRestore(Command.CompleteRestore complete) {
    if (restoration != null && complete.revision() > revision()) {
      keys.skipTo(complete.revision());
      recorder.restored();
      hash -= RecordHash.of(restoration);
      restoration = null;
      store.endRestoration();
    }
    return new Outcome.RestoreCompleted(revision());
  }

  private Outcome bindHistory(Command.BindHistory bind) {
    if (!history.isBound()) {
      hash -= RecordHash.of(history);
      history = new History(bind.id(), history.predecessors());
      hash += RecordHash.of(history);
      store.putHistory(history);
    }
    return new Outcome.HistoryBound(history.id());
  }

  private boolean raise(AlarmRecord alarm) {
    if (!alarms.add(alarm)) {
      return false;
    }
    hash += RecordHash.of(alarm);
    store.putAlarm(alarm);
    return true;
  }

  private boolean end(AlarmRecord alarm) {
    if (!alarms.remove(alarm)) {
      return false;
    }
    hash -= RecordHash.of(alarm);
    store.deleteAlarm(alarm);
    return true;
  }

  /**
   * Returns the alarm that blocks a client's request, if any.
   *
   * @param addsToState whether it may make the state larger
   */
  private @Nullable KeyRefusal refusal(boolean addsToState) {
    if (isRaised(Alarm.CORRUPT)) {
      return KeyRefusal.CORRUPT;
    }
    return addsToState && isRaised(Alarm.NO_SPACE) ? KeyRefusal.NO_SPACE : null;
  }

  private boolean isRaised(Alarm alarm) {
    AlarmRecord first = alarms.ceiling(new AlarmRecord(Long.MIN_VALUE, alarm));
    return first != null && first.alarm() == alarm;
  }

  private Outcome refused(KeyRefusal why) {
    return new Outcome.KeysRefused(why, keys.revision());
  }

  private static boolean isFencedOff(long fenceTerm, long entryTerm) {
    return fenceTerm != Command.NOT_FENCED && fenceTerm != entryTerm;
  }
}
