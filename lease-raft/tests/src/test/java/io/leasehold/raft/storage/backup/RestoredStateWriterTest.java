package io.leasehold.raft.storage.backup;

import static io.leasehold.raft.storage.Stores.ALL;
import static io.leasehold.raft.storage.Stores.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RemainingTimes;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.RandomCommands;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.member.MemberChange;
import io.leasehold.core.member.Membership;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.core.state.RestoreMarker;
import io.leasehold.raft.state.RestoreSettings;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.RocksSettings;
import io.leasehold.raft.storage.keys.ApplyCache;
import io.leasehold.raft.storage.keys.CurrentRows;
import io.leasehold.raft.storage.keys.RevokedKeyCleaner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class RestoredStateWriterTest {
  private static final RestoreMarker RESTORATION = new RestoreMarker(1_700_000_000_000L, 0);

  private static final long CLUSTER_ID = 5;
  private static final Description WEB_3 = new Description("web-3", new TreeMap<>());

  /** So few that keys of ended leases are still there when the state is copied. */
  private static final int DELETED_ONE_BY_ONE_MAX = 1;

  @TempDir Path temp;

  private static LeaseStateMachine machine(RocksStateStore store) {
    LeaseStateMachine machine =
        new LeaseStateMachine(
            store.records(),
            store.keys(),
            LessorListener.NONE,
            KeyListener.NONE,
            DELETED_ONE_BY_ONE_MAX);
    machine.reload();
    return machine;
  }

  private static List<VersionedKeyValue> keys(RocksStateStore store) {
    List<VersionedKeyValue> keys = new ArrayList<>();
    try (KeyReadTransaction reading = store.openKeys()) {
      reading.forEach(ALL, reading.revision(), keys::add);
    }
    return keys;
  }

  private static SortedMap<Long, Long> leases(RocksStateStore store) {
    SortedMap<Long, Long> leases = new TreeMap<>();
    store.records().forEachLease((id, ttlMillis, endMillis, owner) -> leases.put(id, ttlMillis));
    return leases;
  }

  private Path restored(String name, StateSource source) throws IOException {
    return restored(name, source, new RestoreSettings(RESTORATION, Duration.ZERO));
  }

  private Path restored(String name, StateSource source, RestoreSettings settings)
      throws IOException {
    Path dir = temp.resolve(name);
    RestoredStateWriter.write(dir, temp.resolve(name + "-snapshot"), source, settings, 1, 1);
    return dir;
  }

  private static Duration defaultDelay(RocksStateStore store) throws IOException {
    commit(store);
    try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
      return DefaultLockDelay.of(copy).duration();
    }
  }

  private static void putLeased(LeaseStateMachine machine, String key, long lease, long ttlMillis) {
    machine.apply(1, new Command.Grant(lease, ttlMillis));
    var put = new TxnOp.Put(ByteArray.utf8(key), ByteArray.EMPTY, lease, false, false, false);
    machine.apply(1, new Command.Transact(Transaction.of(put)));
  }

  @Test
  void theLockDelayIsTheLongestTtlOfALockAndSurvivesAnotherRestore() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      LeaseStateMachine machine = machine(store);
      putLeased(machine, "short/1", 1, 10_000);
      putLeased(machine, "not-a-lock", 2, 900_000);
      assertThat(defaultDelay(store)).hasSeconds(60);
      putLeased(machine, "long/3", 3, 300_000);
      assertThat(defaultDelay(store)).hasSeconds(300);

      Path dir;
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        dir = restored("delayed", copy, new RestoreSettings(RESTORATION, Duration.ofMinutes(7)));
      }
      try (RocksStateStore delayed = RocksStateStore.open(dir)) {
        assertThat(machine(delayed).locks().isDelayed()).isTrue();
        assertThat(machine(delayed).clusterVersion()).isEqualTo(ClusterVersion.ONE_QUEUE);
        assertThat(defaultDelay(delayed)).hasMinutes(7);
        try (StateCopy copy = delayed.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
            RocksStateStore without = RocksStateStore.open(restored("without", copy))) {
          assertThat(machine(without).locks().isDelayed()).isFalse();
        }
      }
    }
  }

  /** Has the records of one state, and other changes of keys. */
  private record Changes(StateSource state, ChangeList changes, boolean hasHistory)
      implements StateSource {
    @Override
    public Summary summary() {
      return state.summary();
    }

    @Override
    public void forEachRecord(RecordVisitor visitor) throws IOException {
      state.forEachRecord(visitor);
    }

    @Override
    public void forEachChange(ChangeVisitor visitor) throws IOException {
      changes.visit(visitor);
    }
  }

  private interface ChangeList {
    void visit(StateSource.ChangeVisitor visitor) throws IOException;
  }

  @Test
  void largeValuesAreWrittenOnce() throws IOException {
    // Within one memtable, a second write would replace the first.
    int keys = 200;
    ByteArray value = ByteArray.wrap(new byte[(int) (2 * RocksSettings.MEMTABLE_BYTES / keys)]);
    ChangeList puts =
        visitor -> {
          for (int i = 0; i < keys; i++) {
            ByteArray key = ByteArray.utf8("key " + i);
            visitor.change(new KeyEvent.Put(new VersionedKeyValue(key, value, 1, 1, 1, 0)));
          }
        };
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"));
        StateCopy empty = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
        Stream<Path> files =
            Files.list(restored("large", new Changes(empty, puts, empty.hasHistory())))) {
      assertThat(files.mapToLong(file -> file.toFile().length()).sum() / keys)
          .isBetween((long) value.length(), value.length() * 11L / 10);
    }
  }

  @Test
  void keysAndLeasesAreAsTheyWereSaved() throws IOException {
    for (int seed = 1; seed <= 4; seed++) {
      Random random = new Random(seed);
      Path dir = temp.resolve("state-" + seed);
      CurrentRows rows =
          new CurrentRows(
              bytes -> bytes <= CurrentRows.REPEATED_BYTES_MAX || !random.nextBoolean());
      try (RocksStateStore store =
          RocksStateStore.open(dir, RevokedKeyCleaner.BATCH_KEYS, rows, ApplyCache.BYTES_MAX)) {
        LeaseStateMachine machine = machine(store);
        RandomCommands commands = new RandomCommands(random);
        for (int i = 0; i < 300; i++) {
          machine.apply(RandomCommands.TERM, commands.next(machine.revision()));
          machine.apply(RandomCommands.TERM, new Command.SetAlarm(0, Alarm.CORRUPT, false));
          if (random.nextInt(5) == 0) {
            commit(store);
          }
        }
        commit(store);
        Path one;
        Path other;
        try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
          assertThat(copy.summary().revision()).isEqualTo(machine.revision());
          one = restored("one-" + seed, copy);
          other = restored("other-" + seed, new Changes(copy, copy::forEachChange, true));
        }
        long hash;
        try (RocksStateStore restored = RocksStateStore.open(other)) {
          hash = machine(restored).stateHash();
        }
        try (RocksStateStore restored = RocksStateStore.open(one)) {
          assertThat(keys(restored)).as("seed " + seed).isEqualTo(keys(store));
          assertThat(leases(restored)).as("seed " + seed).isEqualTo(leases(store));
          LeaseStateMachine next = machine(restored);
          assertThat(next.stateHash()).isEqualTo(hash);
          assertThat(next.revision()).isEqualTo(machine.revision());
          assertThat(next.restoration()).isEqualTo(RESTORATION);
          assertEverythingGoesWithItsLease(restored, next);
        }
      }
    }
  }

  private static void assertEverythingGoesWithItsLease(
      RocksStateStore restored, LeaseStateMachine machine) {
    machine.apply(1, new Command.CompleteRestore(1_000_000));
    List<VersionedKeyValue> free =
        keys(restored).stream().filter(key -> key.leaseId() == 0).toList();
    for (long leaseId : leases(restored).keySet()) {
      assertThat(
              machine.apply(1, new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, 0)))
          .isInstanceOf(Outcome.Revoked.class);
    }
    commit(restored);
    assertThat(keys(restored)).isEqualTo(free);
    assertThat(restored.records().restoration()).isNull();
  }

  @Test
  void recordsOfFormerMembersAreOmitted() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      LeaseStateMachine machine = machine(store);
      machine.apply(1, new Command.Grant(7, 60_000));
      machine.apply(1, new Command.Checkpoint(LeaseIds.of(7), RemainingTimes.of(5_000), 90_000, 1));
      machine.apply(1, new Command.RegisterMember("n1", "00ff", List.of(), false));
      Membership initialMember = Membership.ofInitialMember(7, "n1", "a:1", "http://a:1");
      machine.apply(
          1, new Command.ChangeMembers(new MemberChange.Bootstrap(List.of(initialMember))));
      machine.apply(1, new Command.SetAlarm(3, Alarm.NO_SPACE, true));
      commit(store);
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
          RocksStateStore restored = RocksStateStore.open(restored("restored", copy))) {
        LeaseStateMachine next = machine(restored);
        assertThat(next.members()).isEmpty();
        assertThat(next.memberships()).isEmpty();
        assertThat(next.alarms()).isEmpty();
        assertThat(next.clusterVersion()).isEqualTo(ClusterVersion.FIRST);
        assertThat(next.leases().timeMillis()).isZero();
        assertThat(next.leases().get(7).ttlMillis()).isEqualTo(60_000);
        assertThat(next.leases().get(7).endMillis()).isZero();
      }
    }
  }

  @Test
  void usersAreKeptAndTokensOfLaterRevisionsAreVoidWithTheNextPassword() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      LeaseStateMachine machine = machine(store);
      for (AuthChange change :
          List.of(
              new AuthChange.AddUser("root", "hash"),
              new AuthChange.GrantRole("root", "root"),
              new AuthChange.Enable(AuthMode.ON, ByteArray.utf8("secret")))) {
        assertThat(machine.apply(1, new Command.ChangeAuth(change)))
            .isInstanceOf(Outcome.AuthAnswered.class);
      }
      commit(store);
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
          RocksStateStore restored = RocksStateStore.open(restored("restored", copy))) {
        AuthState auth = machine(restored).auth();
        assertThat(auth.mode()).isEqualTo(AuthMode.ON);
        assertThat(auth.tokenKey()).isEqualTo(ByteArray.utf8("secret"));
        assertThat(List.copyOf(auth.users())).isEqualTo(List.copyOf(machine.auth().users()));
        assertThat(auth.revision()).isGreaterThan(machine.auth().revision() + 100_000);
      }
    }
  }

  /** A new user with a former user's name in the restored cluster does not inherit the leases. */
  @Test
  void leasesStayWithTheirOwners() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      store.records().putLease(7, 60_000, 0, 4);
      store.records().putLease(8, 60_000, 90_000, 5);
      store.records().putLease(9, 60_000, 90_000);
      commit(store);
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
          RocksStateStore restored = RocksStateStore.open(restored("restored", copy))) {
        List<List<Long>> leases = new ArrayList<>();
        restored
            .records()
            .forEachLease(
                (id, ttl, end, holder) -> leases.add(List.of(id, ttl, end, holder.userId())));
        assertThat(leases)
            .containsExactly(
                List.of(7L, 60_000L, 0L, 4L),
                List.of(8L, 60_000L, 0L, 5L),
                List.of(9L, 60_000L, 0L, User.NO_ID));
      }
    }
  }

  /** The restored cluster's log starts over, and its events come after those of the backup. */
  @Test
  void holderRecordsArePreserved() throws IOException {
    Holder web = new Holder("", User.NO_ID, "10.0.0.3", WEB_3);
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      LeaseStateMachine machine = machine(store);
      apply(machine, 5, new Command.SetClusterVersion(ClusterVersion.EVENTS));
      apply(machine, 6, new Command.Grant(7, 60_000, WEB_3));
      apply(machine, 7, put("held", 7));
      apply(machine, 8, new Command.Grant(8, 60_000, WEB_3));
      apply(machine, 9, new Command.Revoke(LeaseIds.of(8), RevokeCause.EXPIRED, 1));
      commit(store);
      Path first;
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        first = restored("first", copy);
      }
      // Once more, since the events have different indexes in a restored state.
      try (RocksStateStore again = RocksStateStore.open(first);
          StateCopy copy = again.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE);
          RocksStateStore second = RocksStateStore.open(restored("second", copy))) {
        LeaseStateMachine restored = machine(second);
        assertThat(restored.leases().get(7).holder()).isEqualTo(web);
        assertThat(second.keys().attachment(7, ByteArray.utf8("held")))
            .isEqualTo(new Attachment(ByteArray.utf8("held"), 2, 0, ByteArray.utf8("web")));
        apply(restored, 2, new Command.CompleteRestore(5_000));
        apply(restored, 3, new Command.Revoke(LeaseIds.of(7), RevokeCause.EXPIRED, 1));
        commit(second);
        assertThat(events(second))
            .containsExactly(
                new ClusterEvent.LeaseEnded(
                    8, web, EndCause.EXPIRED, ClientIdentity.NONE, List.of()),
                new ClusterEvent.StateRestored(),
                new ClusterEvent.LeaseEnded(
                    7,
                    web,
                    EndCause.EXPIRED,
                    ClientIdentity.NONE,
                    List.of(new Attachment(ByteArray.utf8("held"), 2, 0, ByteArray.utf8("web")))));
        assertThat(machine(second).stateHash()).isEqualTo(restored.stateHash());
      }
    }
  }

  private static void apply(LeaseStateMachine machine, long index, Command command) {
    ClientIdentity client =
        command instanceof Command.Grant
            ? new ClientIdentity("", "10.0.0.3:4711")
            : ClientIdentity.NONE;
    var unused =
        machine.apply(
            index,
            1,
            1_600_000_000_000L + index,
            List.of(new LoggedCommand(RequestId.NONE, client, command)));
  }

  private static Command put(String key, long leaseId) {
    return new Command.Transact(
        Transaction.of(
            new TxnOp.Put(
                ByteArray.utf8(key), ByteArray.utf8("web"), leaseId, false, false, false)));
  }

  private static List<ClusterEvent> events(RocksStateStore store) {
    List<ClusterEvent> events = new ArrayList<>();
    store
        .records()
        .forEachEvents(
            (index, record) -> EventReader.read(index, record, timed -> events.add(timed.event())));
    return events;
  }

  /** A backup that is made while a restored cluster has not begun is as old as the first one. */
  @Test
  void secondRestoreKeepsTheOlderBackupTime() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      machine(store).apply(1, new Command.Grant(7, 60_000));
      commit(store);
      Path first;
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        first = restored("first", copy);
      }
      try (RocksStateStore again = RocksStateStore.open(first);
          StateCopy copy = again.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        var settings = new RestoreSettings(new RestoreMarker(Long.MAX_VALUE, 5), Duration.ZERO);
        Path dir = restored("second", copy, settings);
        try (RocksStateStore second = RocksStateStore.open(dir)) {
          assertThat(second.records().restoration())
              .isEqualTo(new RestoreMarker(1_700_000_000_000L, 5));
        }
      }
    }
  }

  @Test
  void copyIncludesADeletionAtTheLastRevision() throws IOException {
    try (RocksStateStore store = RocksStateStore.open(temp.resolve("state"))) {
      LeaseStateMachine machine = machine(store);
      ByteArray key = ByteArray.utf8("a");
      machine.apply(
          1, new Command.Transact(Transaction.of(new TxnOp.Put(key, key, 0, false, false, false))));
      machine.apply(
          1,
          new Command.Transact(
              Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), false))));
      commit(store);
      List<KeyEvent> changes = new ArrayList<>();
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        copy.forEachChange(changes::add);
      }
      assertThat(changes).containsExactly(new KeyEvent.Deleted(key, 3));
    }
  }

  @Test
  void copyIsDeletedWhenItIsClosedOrLeftBehind() throws IOException {
    Path dir = temp.resolve("state");
    try (RocksStateStore store = RocksStateStore.open(dir)) {
      commit(store);
      try (StateCopy copy = store.copy(CLUSTER_ID, CLUSTER_ID, Long.MAX_VALUE)) {
        assertThat(copy.summary().revision()).isEqualTo(1);
        assertThat(files()).hasSize(2);
      }
      assertThat(files()).containsExactly("state");
    }
    Files.createDirectories(temp.resolve("state.copy-1/left"));
    RocksStateStore.open(dir).close();
    assertThat(files()).containsExactly("state");
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(temp)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }
}
