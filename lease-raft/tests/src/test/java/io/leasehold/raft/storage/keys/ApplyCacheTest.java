package io.leasehold.raft.storage.keys;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.AcquireOptions;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lessor.LessorListener;
import io.leasehold.core.state.LeaseStateMachine;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.Stores;
import io.leasehold.raft.storage.db.Database;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;

/** Counts the reads that reach RocksDB while commands are applied. */
class ApplyCacheTest {
  private static final long LEASE = 7;
  private static final ByteArray KEY = ByteArray.utf8("orders/7");
  private static final ByteArray VALUE = ByteArray.utf8("value");

  @TempDir Path temp;
  private RocksStateStore store;
  private LeaseStateMachine machine;

  private record Reads(long iterators, long points) {}

  /** Returns the size for a run of a model test: in every third, a few keys fill the cache. */
  static int bytesMax(long seed) {
    return seed % 3 == 0 ? 2000 : ApplyCache.BYTES_MAX;
  }

  @BeforeEach
  void open() {
    store = RocksStateStore.open(temp.resolve("state"));
    machine =
        new LeaseStateMachine(store.records(), store.keys(), LessorListener.NONE, KeyListener.NONE);
    machine.reload();
    apply(new Command.SetClusterVersion(ClusterVersion.NEWEST));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aLockWithItsOwnLeaseOpensNoIteratorAndReadsOnlyWhetherItsKeyExists() {
    Reads reads =
        reads(
            () -> {
              apply(new Command.Grant(LEASE, 5000));
              apply(put(KEY, VALUE, LEASE));
              assertThat(store.keys().pending().nextAttached(LEASE, ByteArray.EMPTY))
                  .isEqualTo(KEY);
              apply(revoke());
            });

    assertThat(reads).isEqualTo(new Reads(0, 1));
    assertThat(get(KEY)).isNull();
  }

  @Test
  void onlyTheFirstAcquireOfANameOpensAnIteratorAndEtcdsRecipeToo() {
    QueueRule rule = new QueueRule(ByteArray.utf8("orders"), QueueRule.Mode.EXCLUSIVE, 1);
    TxnOp first =
        new TxnOp.Range(
            new RangeQuery(
                KeyBounds.prefix(rule.prefix()),
                0,
                1,
                RangeQuery.SortTarget.CREATE,
                RangeQuery.SortOrder.ASCEND,
                0,
                0,
                0,
                0,
                false,
                false));
    LongConsumer byService =
        lease -> {
          apply(
              new Command.Acquire(
                  rule,
                  0,
                  VALUE,
                  lease,
                  new Command.Grant(lease, 5000),
                  1,
                  0,
                  new AcquireOptions(true, true, 0)));
          apply(new Command.Release(rule.key(lease, 0), 0, 1, lease));
        };
    LongConsumer byRecipe =
        lease -> {
          ByteArray key = rule.key(lease, 0);
          apply(new Command.Grant(lease, 5000));
          apply(
              new Command.Transact(
                  new Transaction(
                      List.of(),
                      List.of(new TxnOp.Put(key, VALUE, lease, false, false, false), first),
                      List.of())));
          apply(
              new Command.Transact(
                  Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), false))));
        };

    assertThat(reads(() -> LongStream.range(1, 100).forEach(byService)).iterators()).isEqualTo(1);
    assertThat(reads(() -> LongStream.range(100, 200).forEach(byRecipe)).iterators()).isEqualTo(1);
    assertThat(machine.revision()).isEqualTo(1 + 2 * 199);
  }

  @Test
  void aSessionTakesAndReleasesItsLockAgainWithoutReading() {
    apply(new Command.Grant(LEASE, 5000));
    Runnable turn =
        () -> {
          apply(put(KEY, VALUE, LEASE));
          assertThat(store.keys().attachment(LEASE, KEY).key()).isEqualTo(KEY);
          apply(
              new Command.Transact(
                  Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(KEY), true))));
        };

    assertThat(reads(turn)).isEqualTo(new Reads(0, 1));
    assertThat(reads(turn)).isEqualTo(new Reads(0, 0));
  }

  @Test
  void afterASnapshotEachKeyAndLeaseIsReadOnce() {
    apply(new Command.Grant(LEASE, 5000));
    apply(put(KEY, VALUE, LEASE));
    store.checkpoint(temp.resolve("snapshot"));
    apply(revoke());
    store.replaceWith(temp.resolve("snapshot"));
    machine.reload();
    apply(new Command.Grant(LEASE + 1, 5000)); // RocksDB does not count reads of an empty memtable

    Reads reads =
        reads(
            () -> {
              assertThat(requireNonNull(get(KEY)).value()).isEqualTo(VALUE);
              apply(put(KEY, VALUE, LEASE));
              apply(revoke());
            });

    assertThat(reads).isEqualTo(new Reads(1, 1));
    assertThat(get(KEY)).isNull();
  }

  @Test
  void aLargeValueIsReadOnlyWhenItIsNeeded() {
    ByteArray large = ByteArray.wrap(new byte[ApplyCache.VALUE_BYTES_MAX + 1]);
    apply(put(KEY, large, 0));

    assertThat(reads(() -> apply(put(KEY, large, 0)))).isEqualTo(new Reads(0, 0));
    assertThat(reads(() -> assertThat(requireNonNull(get(KEY)).value()).isEqualTo(large)))
        .as("the current row, and the version row with the value")
        .isEqualTo(new Reads(0, 2));
  }

  @Test
  void theLeastRecentlyUsedKeysAndLeasesAreEvicted() {
    ApplyCache cache = new ApplyCache(4000);
    for (long i = 0; i < 100; i++) {
      ByteArray key = ByteArray.utf8("k" + i);
      cache.putKey(key, null, true);
      cache.putLease(i, List.of());
      cache.attached(i, key, Attachment.of(key));
      assertThat(cache.key(ByteArray.utf8("k0"))).isNotNull();
      assertThat(cache.lease(0)).isNotNull();
    }

    assertThat(cache.key(ByteArray.utf8("k80"))).isNull();
    assertThat(cache.lease(95)).isNull();
    assertThat(cache.lease(99)).isNotNull();
  }

  private void apply(Command command) {
    machine.apply(1, command);
    Stores.commit(store);
  }

  private @Nullable VersionedKeyValue get(ByteArray key) {
    return store.keys().pending().get(key, machine.revision());
  }

  private static Command put(ByteArray key, ByteArray value, long leaseId) {
    return new Command.Transact(
        Transaction.of(new TxnOp.Put(key, value, leaseId, false, false, false)));
  }

  private static Command revoke() {
    return new Command.Revoke(LeaseIds.of(LEASE), RevokeCause.REQUESTED, Command.NOT_FENCED);
  }

  /** RocksDB counts for the calling thread, over all databases. */
  private Reads reads(Runnable action) {
    try (Database other = Database.open(temp.resolve("counting"))) {
      return other.read(
          (db, options) -> {
            db.setPerfLevel(PerfLevel.ENABLE_COUNT);
            PerfContext counts = db.getPerfContext();
            counts.reset();
            action.run();
            return new Reads(counts.getSeekOnMemtableCount(), counts.getFromMemtableCount());
          });
    }
  }
}
