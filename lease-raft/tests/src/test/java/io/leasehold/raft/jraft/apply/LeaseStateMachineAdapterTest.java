package io.leasehold.raft.jraft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.util.Endpoint;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.net.PeerAddress;
import io.leasehold.raft.CountingObserver;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.jraft.log.StorageFault;
import io.leasehold.raft.jraft.snapshot.Snapshots;
import io.leasehold.raft.storage.RocksStateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaseStateMachineAdapterTest {
  private static final long TERM = 3;

  @TempDir Path root;
  private final List<FatalError> fatalErrors = new ArrayList<>();
  private final CountingObserver observer = new CountingObserver();
  private final ObservableCommitIndex observableIndex = new ObservableCommitIndex();
  private final CommittedKeyChanges keyChanges = new CommittedKeyChanges();
  @AutoClose private RocksStateStore store;
  private LeaseStateMachine machine;
  private LocalState local;
  private long termInLog;
  private LeaseStateMachineAdapter log;
  private Runnable beforeApply = () -> {};

  @BeforeEach
  void open() {
    store = RocksStateStore.open(root.resolve("state"));
    machine = new LeaseStateMachine(store.records(), store.keys(), LessorListener.NONE, keyChanges);
    local =
        new LocalState(
            machine, store, keyChanges, new Snapshots(store, Runnable::run, fatalErrors::add));
    log =
        new LeaseStateMachineAdapter(
            System::nanoTime,
            local,
            observableIndex,
            new AppliedWaiters(),
            new NoRoles(),
            observer,
            fatalErrors::add,
            new StorageFault(root),
            index -> termInLog);
  }

  @Test
  void undecodableEntryStopsTheMember() {
    Entries entries =
        new Entries(7, grant(1), ByteBuffer.wrap(new byte[] {(byte) 0xff, 1, 2}), grant(2));
    log.onApply(entries);
    assertThat(fatalErrors).hasSize(1);
    assertThat(fatalErrors.get(0).line()).contains("log entry 8");
    assertThat(fatalErrors.get(0).kind()).isEqualTo(FatalError.Kind.EXPECTED);
    assertThat(entries.error).isNotNull();
    assertThat(machine.leases().get(2)).isNull();
    assertThat(store.appliedIndex()).isLessThan(8);
  }

  @Test
  void exceptionWithoutAMessageIsReportedWithItsClassAndTrace() {
    RuntimeException bug = new IllegalStateException();
    beforeApply =
        () -> {
          throw bug;
        };
    Entries entries = new Entries(7, grant(1));
    log.onApply(entries);
    assertThat(fatalErrors)
        .containsExactly(
            new FatalError(
                FatalError.Kind.UNEXPECTED,
                "cannot apply log entry 7: java.lang.IllegalStateException",
                bug));
    assertThat(entries.error.getErrorMsg()).isEqualTo("entry 7: java.lang.IllegalStateException");
  }

  @Test
  void exceptionWhileASnapshotLoadsStopsTheMember() {
    RuntimeException bug = new IllegalStateException();
    SnapshotReader reader =
        new LocalSnapshotReader(null, null, null, new RaftOptions(), root.toString()) {
          @Override
          public SnapshotMeta load() {
            throw bug;
          }
        };
    assertThat(log.onSnapshotLoad(reader)).isFalse();
    assertThat(fatalErrors).extracting(FatalError::unexpectedCause).containsExactly(bug);
  }

  @Test
  void alreadyAppliedEntriesAreSkipped() {
    log.onApply(new Entries(7, grant(1), revoke(1), grant(2)));
    assertThat(store.appliedIndex()).isEqualTo(9);
    long hash = machine.stateHash();
    log.onApply(new Entries(7, grant(1), revoke(1), grant(2), grant(3)));
    assertThat(store.appliedIndex()).isEqualTo(10);
    assertThat(machine.leases().get(1)).isNull();
    assertThat(machine.leases().get(3)).isNotNull();
    assertThat(machine.stateHash()).isNotEqualTo(hash);
    assertThat(fatalErrors).isEmpty();
  }

  /** The committed entry has term 3, and the state ends at index 9. */
  @ParameterizedTest
  @CsvSource({
    "8, 2, 0, true", "8, 3, 0, false", "8, 4, 0, false",
    "9, 2, 0, true", "9, 3, 0, false", "9, 4, 0, true",
    "10, 2, 2, false", "10, 2, 3, true", "10, 4, 0, true"
  })
  void entryThatContradictsTheStatesTermStopsTheMember(
      long index, long stateTerm, long termOfEntry9, boolean stops) {
    store.commit(9, stateTerm);
    termInLog = termOfEntry9;

    log.onApply(new Entries(index, grant(1)));

    assertThat(fatalErrors)
        .hasSize(stops ? 1 : 0)
        .allMatch(error -> error.line().contains("contradicts"));
    assertThat(store.appliedIndex()).isEqualTo(stops ? 9 : Math.max(9, index));
  }

  @Test
  void otherThreadsSeeAConsistentState() {
    log.onApply(new Entries(1, grant(1)));
    assertThat(local.applied().index()).isEqualTo(1);
    assertThat(local.applied().term()).isEqualTo(TERM);
    assertThat(local.applied().stateHash()).isEqualTo(machine.stateHash());
  }

  @Test
  void keyChangesAreReportedOnceReadable() {
    List<String> told = new ArrayList<>();
    keyChanges.listener(new Telling(told, store));
    log.onApply(new Entries(1, put("a"), put("b"), compact(3)));
    assertThat(told)
        .containsExactly("changed 2 readable at 3", "changed 3 readable at 3", "compacted 3");
    assertThat(local.applied().revision()).isEqualTo(3);
  }

  @Test
  void outcomesAreReportedInOrderOnceTheirEffectsAreReadable() {
    List<String> told = new ArrayList<>();
    log.listener(new TellingOutcomes(told, store));
    log.onApply(new Entries(1, grant(1), grant(1), put("a")));
    assertThat(told)
        .containsExactly(
            "term 3: Granted readable at 2",
            "term 3: LeaseExists readable at 2",
            "term 3: Transacted readable at 2");
  }

  @Test
  void aListenerThatFailsDoesNotStopTheMember() {
    log.listener(
        new EntryListener() {
          @Override
          public void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes) {
            throw new IllegalStateException("a test says so");
          }

          @Override
          public void skipped(long term) {}
        });
    Entries entries = new Entries(1, grant(1), grant(2));
    log.onApply(entries);
    assertThat(entries.error).isNull();
    assertThat(fatalErrors).isEmpty();
    assertThat(store.appliedIndex()).isEqualTo(2);
  }

  @Test
  void largeEntriesAreCommittedBeforeTheyFillTheMemory() {
    List<String> told = new ArrayList<>();
    keyChanges.listener(new Telling(told, store));
    // Each counts twice: as part of its entry, and as a key.
    byte[] threeMebibytes = new byte[3 << 20];
    log.onApply(new Entries(1, put(threeMebibytes), put(threeMebibytes), put(threeMebibytes)));
    assertThat(told)
        .containsExactly(
            "changed 2 readable at 3", "changed 3 readable at 3", "changed 4 readable at 4");
    assertThat(observer.applies()).isEqualTo(2);
  }

  @Test
  void listenerIsNotifiedToRereadAfterASnapshot() throws IOException {
    LocalSnapshotStorage storage =
        new LocalSnapshotStorage(root.resolve("snapshots").toString(), "", new RaftOptions());
    assertThat(storage.init(null)).isTrue();
    storage.setServerAddr(new Endpoint("localhost", 1));
    try (RocksStateStore other = RocksStateStore.open(root.resolve("other"))) {
      LeaseStateMachine source =
          new LeaseStateMachine(
              other.records(), other.keys(), LessorListener.NONE, KeyListener.NONE);
      for (int i = 0; i < 5; i++) {
        source.apply(TERM, put(ByteArray.utf8("k"), new byte[1]));
      }
      other.commit(40, TERM);
      SnapshotWriter writer = storage.create();
      new Snapshots(other, Runnable::run, fatalErrors::add).save(writer, status -> {});
      writer.saveMeta(
          SnapshotMeta.newBuilder().setLastIncludedIndex(40).setLastIncludedTerm(TERM).build());
      writer.close();
    }
    List<String> told = new ArrayList<>();
    List<String> outcomes = new ArrayList<>();
    keyChanges.listener(new Telling(told, store));
    log.listener(new TellingOutcomes(outcomes, store));
    log.onApply(new Entries(1, put("a")));
    try (SnapshotReader reader = storage.open()) {
      assertThat(log.onSnapshotLoad(reader)).isTrue();
    }
    assertThat(outcomes).containsExactly("term 3: Transacted readable at 2", "skipped to term 3");
    log.onApply(new Entries(41, put("b")));
    assertThat(told)
        .containsExactly("changed 2 readable at 2", "reset 6", "changed 7 readable at 7");
  }

  private static Command put(ByteArray key, byte[] value) {
    return new Command.Transact(
        Transaction.of(new TxnOp.Put(key, ByteArray.wrap(value), 0, false, false, false)));
  }

  private static ByteBuffer put(String key) {
    return entry(put(ByteArray.utf8(key), new byte[1]));
  }

  private static ByteBuffer put(byte[] value) {
    return entry(put(ByteArray.utf8("k"), value));
  }

  private static ByteBuffer compact(long revision) {
    return entry(new Command.Compact(revision));
  }

  private static ByteBuffer grant(long leaseId) {
    return entry(new Command.Grant(leaseId, 60_000));
  }

  private static ByteBuffer revoke(long leaseId) {
    return entry(new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, 0));
  }

  private static ByteBuffer entry(Command command) {
    return EntryCodec.encode(List.of(LoggedCommand.of(command)));
  }

  /** Committed entries from an index on. */
  private static final class Entries implements Iterator {
    private final long first;
    private final ByteBuffer[] data;
    private int position;
    private Status error;

    private Entries(long first, ByteBuffer... data) {
      this.first = first;
      this.data = data;
    }

    @Override
    public boolean hasNext() {
      return error == null && position < data.length;
    }

    @Override
    public ByteBuffer next() {
      position++;
      return hasNext() ? data[position] : null;
    }

    @Override
    public ByteBuffer getData() {
      return data[position];
    }

    @Override
    public long getIndex() {
      return first + position;
    }

    @Override
    public long getTerm() {
      return TERM;
    }

    @Override
    public Closure done() {
      return null;
    }

    @Override
    public void setAutoCommitPerLog(boolean status) {}

    @Override
    public boolean commit() {
      return true;
    }

    @Override
    public void commitAndSnapshotSync(Closure done) {}

    @Override
    public void setErrorAndRollback(long count, Status status) {
      error = status;
    }
  }

  private record TellingOutcomes(List<String> told, RocksStateStore store)
      implements EntryListener {
    @Override
    public void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes) {
      assertThat(outcomes).hasSameSizeAs(commands);
      try (KeyReadTransaction reading = store.openKeys()) {
        for (Outcome outcome : outcomes) {
          String name = outcome.getClass().getSimpleName();
          told.add("term " + term + ": " + name + " readable at " + reading.revision());
        }
      }
    }

    @Override
    public void skipped(long term) {
      told.add("skipped to term " + term);
    }
  }

  private record Telling(List<String> told, RocksStateStore store) implements KeyListener {
    @Override
    public void changed(long revision, List<KeyEvent> events) {
      try (KeyReadTransaction reading = store.openKeys()) {
        told.add("changed " + revision + " readable at " + reading.revision());
      }
    }

    @Override
    public void deletedAttached(long revision, long leaseId) {
      told.add("deleted " + revision);
    }

    @Override
    public void compacted(long revision) {
      told.add("compacted " + revision);
    }

    @Override
    public void reset(long revision) {
      told.add("reset " + revision);
    }
  }

  private final class NoRoles implements LeaseStateMachineAdapter.Roles {
    @Override
    public void entriesCommitted(long index, long term, List<LoggedCommand> commands) {
      beforeApply.run();
    }

    @Override
    public void entriesApplied(long index, long term) {}

    @Override
    public void leaderStarted(long term) {}

    @Override
    public void leaderStopped(String why) {}

    @Override
    public void following(long term, PeerAddress leader) {}

    @Override
    public void leaderLost(long term) {}

    @Override
    public void snapshotLoaded() {}
  }
}
