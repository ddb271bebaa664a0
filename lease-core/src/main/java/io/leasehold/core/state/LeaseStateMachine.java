package io.leasehold.core.state;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.KeyStore;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.PrefixLimits;
import io.leasehold.core.key.PrefixLimits.PrefixLimit;
import io.leasehold.core.key.TxnOutcome;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.member.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed commands to leases, keys, users and members. Replicated state changes nowhere
 * else, on leader, follower and recovery alike.
 *
 * <p>Checks each command with {@link AccessControl}, and passes it to the part that owns its
 * subject. Confined to the apply thread. Reads no clock: only the listener interprets time (rule
 * S10). Every command that the log can carry has an outcome; an exception means that the storage
 * failed or that there is a bug, and the member must stop.
 */
public final class LeaseStateMachine {
  private final LeaseTable leases = new LeaseTable();
  private final MemberTable members;
  private final AlarmTable alarms;
  private final ClusterFacts cluster;
  private final LeaseCommands leaseCommands;
  private final KeyStore keyStore;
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

  /** The sum of the hashes of users, members and events, updated incrementally. */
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
    this.keyStore = keyStore;
    this.alarms = new AlarmTable(store);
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
    EarlierHolders earlierHolders = new EarlierHolders(keys, notes);
    this.cluster = new ClusterFacts(store, keys, recorder, earlierHolders);
    this.leaseCommands =
        new LeaseCommands(
            store, leases, keys, access, alarms, cluster, notes, releases, recorder, listener);
    this.locks =
        new LockTable(keys, leases, leaseCommands.ofLocks(), releases, notes, earlierHolders);
    this.handOvers = new HandOvers(keys, leases, locks, notes, recorder);
  }

  /** Reloads the state from the store, after it was opened or replaced by a snapshot. */
  public void reload() {
    leases.forEach(Lease::markGone);
    leases.clear();
    releases.reload();
    cluster.reload();
    access.reload();
    limitKeys();
    eventLog.reload();
    lastIndex = eventLog.lastIndex();
    events = null;
    leaseCommands.reload();
    keyStore.forEachStoredAttachment(this::noteKey);
    notes.reload();
    members.reload();
    alarms.reload();
    hash = access.hash() + eventLog.hash() + members.hash();
  }

  private void willAttach(long leaseId, Attachment attachment) {
    Lease lease = leases.get(leaseId);
    if (lease != null && !lease.mayHaveKeys()) {
      keyStore.willAttachFirst(leaseId);
    }
    noteKey(leaseId, attachment);
  }

  private void noteKey(long leaseId, Attachment attachment) {
    Lease lease = leases.get(leaseId);
    if (lease != null) {
      lease.markKeysAttached();
      if (!lease.hadEtcdLock() && isEtcdLock(leaseId, attachment)) {
        lease.markEtcdLock();
      }
    }
  }

  /** Our own lock service gives its keys an attempt. etcd's recipes and calls do not. */
  private static boolean isEtcdLock(long leaseId, Attachment attachment) {
    return attachment.attempt() == 0
        && LockKey.of(attachment.key(), leaseId, attachment.value(), false) != null;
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
  @CanIgnoreReturnValue
  public List<Outcome> apply(
      long index, long entryTerm, long timeMillis, List<LoggedCommand> commands) {
    lastIndex = index;
    boolean isRecording = cluster.recordsEvents();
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
    return switch (command.type()) {
      case GRANT -> leaseCommands.grant((Command.Grant) command, logged.client());
      case REVOKE -> leaseCommands.revoke(entryTerm, (Command.Revoke) command, false);
      case CHECKPOINT -> leaseCommands.checkpoint(entryTerm, (Command.Checkpoint) command);
      case REGISTER_MEMBER ->
          changeMembers(() -> members.register((Command.RegisterMember) command));
      case CHANGE_MEMBERS ->
          changeMembers(() -> members.change(((Command.ChangeMembers) command).change()));
      case TRANSACT -> transact((Command.Transact) command);
      case ACQUIRE ->
          alarms.isRaised(Alarm.CORRUPT)
              ? refused(KeyRefusal.CORRUPT)
              : locks.acquire((Command.Acquire) command, logged.client(), alarms.refusal(true));
      case RELEASE ->
          alarms.isRaised(Alarm.CORRUPT)
              ? refused(KeyRefusal.CORRUPT)
              : locks.release((Command.Release) command);
      case HAND_OVER ->
          alarms.isRaised(Alarm.CORRUPT)
              ? refused(KeyRefusal.CORRUPT)
              : handOvers.ask((Command.HandOver) command, logged.client(), timeMillis);
      case STOP_RENEWALS -> handOvers.stopRenewals((Command.StopRenewals) command);
      case COMPACT -> compact((Command.Compact) command);
      case SET_ALARM -> alarms.set((Command.SetAlarm) command);
      case CHANGE_AUTH -> changeAuth((Command.ChangeAuth) command);
      case SET_CLUSTER_VERSION ->
          cluster.raiseVersion(((Command.SetClusterVersion) command).version());
      case NO_OP -> cluster.noOp(entryTerm, (Command.NoOp) command);
      case COMPLETE_RESTORE -> cluster.completeRestore((Command.CompleteRestore) command);
      case BIND_INCARNATION -> cluster.bindIncarnation((Command.BindIncarnation) command);
    };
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
    return hash
        + leaseCommands.hash()
        + alarms.hash()
        + cluster.hash()
        + keys.hash()
        + releases.hash()
        + notes.hash();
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
   * initial members are recorded.
   */
  public List<Membership> memberships() {
    return members.memberships();
  }

  /** Returns the active alarms, in order of alarms and then of members. */
  public List<AlarmRecord> alarms() {
    return alarms.all();
  }

  /** Returns the version of the cluster, one of {@link ClusterVersion}. */
  public int clusterVersion() {
    return cluster.clusterVersion();
  }

  /**
   * Returns the pending restore that must complete before clients are served; null if there is
   * none.
   */
  public @Nullable RestoreMarker restoration() {
    return cluster.restoration();
  }

  /** Returns the incarnation that the log belongs to. */
  public Incarnation incarnation() {
    return cluster.incarnation();
  }

  /** Returns the users, roles and limits. */
  public AuthState auth() {
    return access.auth();
  }

  private Outcome changeMembers(Supplier<Outcome> change) {
    List<MemberRecord> before = members.records();
    hash -= members.hash();
    Outcome outcome = change.get();
    hash += members.hash();
    recordMembers(before);
    alarms.endAllOf(members::wasRemoved);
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
    KeyRefusal why = alarms.refusal(transact.txn().hasPut());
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
    KeyRefusal why = alarms.refusal(false);
    if (why == null) {
      why = keys.compact(compact.revision());
    }
    return why == null ? new Outcome.Compacted(compact.revision(), keys.revision()) : refused(why);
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

  private Outcome refused(KeyRefusal why) {
    return new Outcome.KeysRefused(why, keys.revision());
  }
}
