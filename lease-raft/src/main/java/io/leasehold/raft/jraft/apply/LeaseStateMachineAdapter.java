package io.leasehold.raft.jraft.apply;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.ReplicaMaintenance.LogPosition;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.codec.CorruptEntryException;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.codec.EntryCodec.LoggedEntry;
import io.leasehold.raft.jraft.apply.LocalState.Applied;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.storage.RocksStateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the committed entries of JRaft's log, persists them with their index, and then answers
 * the waiting requests.
 *
 * <p>Called by JRaft's one apply thread. An entry that cannot be read or applied stops the member:
 * skipping it would make the state diverge. Entries that are in the store already, after a restart
 * or in a snapshot ahead of its index, are skipped, unless their terms show that the store holds
 * other entries.
 */
public final class LeaseStateMachineAdapter extends StateMachineAdapter {
  /** Entries in one write to the store: bounds its batch when a long log is applied at once. */
  private static final int ENTRIES_PER_COMMIT_MAX = 256;

  /**
   * The byte limit for one write's entries and their results, unless a single entry exceeds it.
   * Both the batch and the responses are held in memory.
   */
  private static final long BYTES_PER_COMMIT_MAX = MemoryPlan.CURRENT.applyBatchBytes();

  /** Observes changes to this member's role and log. Apply thread. */
  public interface Roles {
    /**
     * Entries up to this one, of this term, are committed, and maybe more. None of them is applied.
     *
     * @param commands those of this entry
     */
    void entriesCommitted(long index, long term, List<LoggedCommand> commands);

    /** Entries up to this one, of this term, are applied, and their proposers are notified. */
    void entriesApplied(long index, long term);

    void leaderStarted(long term);

    void leaderStopped(String why);

    void following(long term, PeerAddress leader);

    void leaderLost(long term);

    /** The state is that of a snapshot, or a later one. */
    void snapshotLoaded();
  }

  /** An entry that is applied but not committed to the store yet. */
  private record Entry(
      long index,
      long term,
      List<LoggedCommand> commands,
      List<Outcome> outcomes,
      @Nullable EntryEvents events,
      EntryAppender.@Nullable Appended proposer) {}

  private static final Logger LOG = LoggerFactory.getLogger(LeaseStateMachineAdapter.class);

  /** A batch that takes this long is logged, because it delays all writers. */
  private static final long SLOW_NANOS = 200_000_000;

  private final NanoClock clock;
  private final LocalState local;
  private final LeaseStateMachine machine;
  private final RocksStateStore store;
  private final CommittedKeyChanges keyChanges;
  private final Snapshots snapshots;
  private final ObservableCommitIndex observableIndex;
  private final AppliedWaiters waiters;
  private final Roles roles;
  private final ReplicaObserver observer;
  private final FatalErrorHandler fatal;
  private final StorageFault fault;
  private final LongUnaryOperator logTerms;

  /** Whether the log is known to continue the state that was opened or loaded. */
  private boolean continuesState;

  private volatile EntryListener listener = EntryListener.NONE;
  private volatile Consumer<EntryEvents> eventListener = events -> {};

  /**
   * @param observableIndex advanced before applied entries become visible to readers of the store
   * @param fault holds the cause of a log failure
   * @param logTerms returns the term of the entry at an index; 0 if the log does not have it
   */
  public LeaseStateMachineAdapter(
      NanoClock clock,
      LocalState local,
      ObservableCommitIndex observableIndex,
      AppliedWaiters waiters,
      Roles roles,
      ReplicaObserver observer,
      FatalErrorHandler fatal,
      StorageFault fault,
      LongUnaryOperator logTerms) {
    this.clock = clock;
    this.local = local;
    this.machine = local.machine();
    this.store = local.store();
    this.keyChanges = local.keyChanges();
    this.snapshots = local.snapshots();
    this.observableIndex = observableIndex;
    this.waiters = waiters;
    this.roles = roles;
    this.observer = observer;
    this.fatal = fatal;
    this.fault = fault;
    this.logTerms = logTerms;
    observableIndex.reaches(store.appliedIndex());
    waiters.applied(store.appliedIndex());
  }

  /** Sets the listener for applied entries. Any thread. */
  public void listener(EntryListener newListener) {
    listener = newListener;
  }

  /** Sets the listener for the events of applied entries. Any thread. */
  public void eventListener(Consumer<EntryEvents> newListener) {
    eventListener = newListener;
  }

  @Override
  public void onApply(Iterator iterator) {
    long index = 0;
    try {
      while (iterator.hasNext()) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long begunNanos = clock.nanoTime();
        for (int i = 0;
            i < ENTRIES_PER_COMMIT_MAX && bytes < BYTES_PER_COMMIT_MAX && iterator.hasNext();
            i++, iterator.next()) {
          local.step();
          index = iterator.getIndex();
          long term = iterator.getTerm();
          requireSameHistory(index, term);
          if (index <= store.appliedIndex()) {
            continue; // in the state already
          }
          bytes += iterator.getData().remaining();
          LoggedEntry entry = EntryCodec.read(iterator.getData());
          List<LoggedCommand> commands = entry.commands();
          if (entries.isEmpty()) {
            roles.entriesCommitted(index, term, commands);
          }
          List<Outcome> outcomes = machine.apply(index, term, entry.timeMillis(), commands);
          bytes += machine.bytesTaken();
          local.hashes().applied(index);
          entries.add(
              new Entry(
                  index,
                  term,
                  commands,
                  outcomes,
                  machine.events(),
                  iterator.done() instanceof EntryAppender.Appended proposer ? proposer : null));
        }
        if (!entries.isEmpty()) {
          long term = entries.get(entries.size() - 1).term();
          long madeNanos = clock.nanoTime();
          entries.forEach(this::publishEvents);
          commit(index, term);
          long writtenNanos = clock.nanoTime();
          warnIfSlow(index, madeNanos - begunNanos, writtenNanos - madeNanos);
          observer.stateCommitted(writtenNanos - madeNanos);
          observer.applied(writtenNanos - begunNanos);
          entries.forEach(this::answer);
          waiters.applied(index);
          roles.entriesApplied(index, term);
        }
      }
    } catch (CorruptEntryException | RuntimeException | Error e) {
      fatal.fail(FatalError.of("cannot apply log entry " + index, e));
      iterator.setErrorAndRollback(
          1, new Status(RaftError.ESTATEMACHINE, "entry %d: %s", index, Exceptions.message(e)));
    }
  }

  /** Fails if a committed entry proves that the state was built from other entries (rule S10). */
  private void requireSameHistory(long index, long term) {
    long stateIndex = store.appliedIndex();
    long stateTerm = store.appliedTerm();
    if ((index <= stateIndex && term > stateTerm) || (index >= stateIndex && term < stateTerm)) {
      throw new StateStoreException(
          "the cluster has committed %s, which contradicts this member's state at %s: the cluster has lost writes that this member had applied. Move the data directory aside, and start the member once with --replace-member"
              .formatted(new LogPosition(term, index), new LogPosition(stateTerm, stateIndex)));
    }
    if (index > stateIndex && !continuesState) {
      // The entry at the state's index may be a configuration, which JRaft does not pass on.
      long logTerm = logTerms.applyAsLong(stateIndex);
      if (logTerm != 0) {
        requireSameHistory(stateIndex, logTerm);
      }
      continuesState = true;
    }
  }

  /** Responds to local callers waiting for the commands of an entry. */
  private void answer(Entry entry) {
    local.step();
    EntryAppender.Appended proposer = entry.proposer();
    if (proposer != null) {
      proposer.applied(entry.index(), entry.outcomes());
      proposer.run(Status.OK());
    }
    notifyListener(
        told -> told.applied(entry.term(), entry.commands(), entry.outcomes()), entry.index());
  }

  /** Runs before the keys are committed: a reader who sees them finds all their events. */
  private void publishEvents(Entry entry) {
    local.step();
    EntryEvents events = entry.events();
    if (events != null) {
      observableIndex.reaches(entry.index());
      notifyListener(told -> eventListener.accept(events), entry.index());
    }
  }

  /**
   * An exception is a bug in the listener and does not stop the member: the state is already
   * applied.
   */
  private void notifyListener(Consumer<EntryListener> notification, long index) {
    try {
      notification.accept(listener);
    } catch (RuntimeException e) {
      LOG.error("a listener failed after entries up to {} were applied", index, e);
    }
  }

  private static void warnIfSlow(long index, long makingNanos, long writingNanos) {
    if (makingNanos + writingNanos > SLOW_NANOS) {
      LOG.warn(
          "applying the log up to entry {} took {} ms, including {} ms to write the changes",
          index,
          (makingNanos + writingNanos) / 1_000_000,
          writingNanos / 1_000_000);
    }
  }

  private void commit(long index, long term) {
    observableIndex.reaches(index);
    local.publishAuth(machine.auth());
    store.commit(index, term);
    Applied before = local.applied();
    local.publishApplied();
    Applied applied = local.applied();
    if (!applied.members().equals(before.members())
        || !applied.memberships().equals(before.memberships())) {
      // After a crash, these records decide who may vote before any leader has the log applied.
      store.flushSoon();
    }
    keyChanges.committed();
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    SnapshotMeta meta = writer.getCurrentMeta();
    if (meta.getLastIncludedIndex() > store.appliedIndex()) {
      // The last entries changed only the configuration, but still count as applied.
      try {
        requireSameHistory(meta.getLastIncludedIndex(), meta.getLastIncludedTerm());
        commit(meta.getLastIncludedIndex(), meta.getLastIncludedTerm());
      } catch (RuntimeException e) {
        fatal.fail(FatalError.of("cannot write the state before a snapshot", e));
        done.run(new Status(RaftError.EIO, "%s", Exceptions.message(e)));
        return;
      }
      waiters.applied(meta.getLastIncludedIndex());
    }
    snapshots.save(writer, done);
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      return load(reader);
    } catch (RuntimeException | Error e) {
      // JRaft would only log the exception, without its stack trace, and keep the member running.
      fatal.fail(FatalError.of(reader.getPath() + ": cannot load the snapshot", e));
      return false;
    }
  }

  private boolean load(SnapshotReader reader) {
    long before = store.appliedIndex();
    SnapshotMeta meta = reader.load();
    long index = meta.getLastIncludedIndex();
    if (index <= before) {
      requireSameHistory(index, meta.getLastIncludedTerm());
    }
    continuesState = false;
    observableIndex.reaches(index);
    // The new keys must not be readable under the old permissions.
    if (!snapshots.load(reader, index, () -> local.publishAuth(store.records().auth()))) {
      return false;
    }
    if (store.appliedIndex() != before) {
      machine.reload();
      local.hashes().reloaded(store.appliedIndex());
      local.publishAuth(machine.auth());
      local.publishApplied();
      keyChanges.reset(machine.revision());
      notifyListener(told -> told.skipped(store.appliedTerm()), store.appliedIndex());
    }
    roles.snapshotLoaded();
    waiters.applied(store.appliedIndex());
    return true;
  }

  @Override
  public void onLeaderStart(long term) {
    orFail(() -> roles.leaderStarted(term));
  }

  @Override
  public void onLeaderStop(Status status) {
    orFail(() -> roles.leaderStopped(status.isOk() ? "requested" : status.getErrorMsg()));
  }

  @Override
  public void onStartFollowing(LeaderChangeContext leader) {
    orFail(() -> roles.following(leader.getTerm(), RaftSettings.address(leader.getLeaderId())));
  }

  @Override
  public void onStopFollowing(LeaderChangeContext leader) {
    orFail(() -> roles.leaderLost(leader.getTerm()));
  }

  /** JRaft calls this for some configurations only; see {@code Voters}. */
  @Override
  public void onConfigurationCommitted(Configuration configuration) {}

  /** An incomplete role change would leave a leader that serves no clients. */
  private void orFail(Runnable change) {
    try {
      change.run();
    } catch (RuntimeException | Error e) {
      fatal.fail(FatalError.of("cannot change this member's role", e));
      throw e;
    }
  }

  @Override
  public void onError(RaftException error) {
    Status status = error.getStatus();
    String reason = Objects.requireNonNullElse(status.getErrorMsg(), status.getRaftError().name());
    fatal.fail(
        new FatalError(
            FatalError.Kind.EXPECTED, "the Raft log failed: " + fault.describe(reason, ""), error));
  }
}
