package io.leasehold.raft.storage.keys;

import static io.leasehold.raft.storage.Stores.ALL;
import static io.leasehold.raft.storage.Stores.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.Comparison.Relation;
import io.leasehold.core.key.Comparison.Target;
import io.leasehold.core.key.HistoryHash;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.RangeQuery.SortOrder;
import io.leasehold.core.key.RangeQuery.SortTarget;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.db.RowIterator;
import io.leasehold.raft.storage.rows.StateCodec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests current rows with and without inline values. */
@Timeout(120)
class CurrentRowsTest {
  private static final int LARGE = 1_000;

  @TempDir Path temp;

  @Test
  void onlyLargeValuesAreOmittedFromCurrentRows() {
    int[] sizes = {0, CurrentRows.REPEATED_BYTES_MAX, CurrentRows.REPEATED_BYTES_MAX + 1, LARGE};
    for (boolean writesLayout3 : new boolean[] {false, true}) {
      Path dir = temp.resolve("state-" + writesLayout3);
      try (RocksStateStore store = open(dir, writesLayout3)) {
        for (int i = 0; i < sizes.length; i++) {
          put(store, key(i), sizes[i]);
        }
        commit(store);
      }
      List<String> expected = new ArrayList<>();
      for (int size : sizes) {
        boolean isLeftOut = writesLayout3 && size > CurrentRows.REPEATED_BYTES_MAX;
        int bytes = KeyCodec.RECORD_BYTES + (isLeftOut ? 0 : size);
        expected.add("layout " + (isLeftOut ? 3 : 1) + ", " + bytes + " bytes");
      }
      assertThat(currentRows(dir)).isEqualTo(expected);
    }
  }

  /** Older versions, keys with small values and keys that are gone lie between large values. */
  @Test
  void readsFindEveryValueAfterRandomWrites() {
    Random random = new Random(20_261_219);
    TreeMap<ByteArray, VersionedKeyValue> expected = new TreeMap<>();
    try (RocksStateStore store = openWithoutValues("state")) {
      for (int i = 0; i < 3_000; i++) {
        ByteArray key =
            ByteArray.wrap(new byte[] {(byte) random.nextInt(4), (byte) random.nextInt(256)});
        if (random.nextInt(8) == 0 && expected.remove(key) != null) {
          long revision = store.keys().pending().revision() + 1;
          store.keys().write(revision, List.of(new KeyEvent.Deleted(key, revision)));
        } else {
          expected.put(key, put(store, key, random.nextInt(3) == 0 ? 0 : random.nextInt(LARGE)));
        }
        if (i % 100 == 0) {
          commit(store);
        }
      }
      commit(store);
      try (KeyReadTransaction reading = store.openKeys()) {
        for (KeyView view : List.of(reading, store.keys().pending())) {
          assertThat(keys(view, ALL)).isEqualTo(List.copyOf(expected.values()));
          for (int i = 0; i < 100; i++) {
            ByteArray first = ByteArray.wrap(new byte[] {(byte) random.nextInt(2), (byte) i});
            ByteArray end = ByteArray.wrap(new byte[] {(byte) (2 + random.nextInt(2)), (byte) i});
            assertThat(keys(view, new KeyBounds(first, end)))
                .isEqualTo(List.copyOf(expected.subMap(first, end).values()));
            assertThat(view.get(first, view.revision())).isEqualTo(expected.get(first));
          }
        }
      }
    }
  }

  /** Rule S10: a transaction costs the same on all members, so all refuse the same ones. */
  @Test
  void answersHashesAndBudgetsDoNotDependOnTheLayout() {
    ByteArray key = key(1);
    ByteArray value = ByteArray.wrap(new byte[LARGE]);
    Comparison exists =
        new Comparison(KeyBounds.single(key), Target.MOD, Relation.GREATER, 0, ByteArray.EMPTY);
    RangeQuery keysOnly =
        new RangeQuery(
            KeyBounds.single(key), 0, 0, SortTarget.KEY, SortOrder.NONE, 0, 0, 0, 0, true, false);
    TxnOp put = new TxnOp.Put(key, value, 0, false, false, false);
    List<Transaction> txns =
        List.of(
            Transaction.of(put),
            new Transaction(List.of(exists), List.of(put), List.of()),
            Transaction.of(new TxnOp.Put(key, value, 0, false, false, true)),
            Transaction.of(new TxnOp.Put(key, ByteArray.EMPTY, 0, true, false, false)),
            Transaction.of(new TxnOp.Range(keysOnly)),
            Transaction.of(new TxnOp.Range(RangeQuery.all(ALL))),
            Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), false)),
            Transaction.of(put),
            Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(key), true)));
    try (RocksStateStore with = RocksStateStore.open(temp.resolve("with"));
        RocksStateStore without = openWithoutValues("without")) {
      KeySpace expected = new KeySpace(with.keys(), lease -> true, KeyListener.NONE);
      KeySpace actual = new KeySpace(without.keys(), lease -> true, KeyListener.NONE);
      for (int i = 0; i < txns.size(); i++) {
        Transaction txn = txns.get(i);
        assertThat(actual.transact(txn)).as("answer %d", i).isEqualTo(expected.transact(txn));
        assertThat(actual.bytesTaken()).as("bytes %d", i).isEqualTo(expected.bytesTaken());
        assertThat(actual.hash()).as("hash %d", i).isEqualTo(expected.hash());
        commit(with);
        commit(without);
        assertThat(hash(without)).isEqualTo(hash(with));
      }
    }
  }

  @Test
  void aRowChangesItsLayoutWhenItsKeyIsPut() throws Exception {
    Path dir = temp.resolve("state");
    Path other = temp.resolve("other");
    for (Path each : List.of(dir, other)) {
      try (RocksStateStore store = open(each, false)) {
        for (int i = 0; i < 3; i++) {
          put(store, key(i), LARGE);
        }
        commit(store);
      }
    }
    HistoryHash hash = overwriteAndCompact(dir, true);
    assertThat(hash).isEqualTo(overwriteAndCompact(other, false));
    String withValue = "layout 1, " + (KeyCodec.RECORD_BYTES + LARGE) + " bytes";
    String withoutValue = "layout 3, " + KeyCodec.RECORD_BYTES + " bytes";
    assertThat(currentRows(dir)).containsExactly(withValue, withoutValue, withValue);
    assertThat(currentRows(other)).containsExactly(withValue, withValue, withValue);
    try (RocksStateStore store = RocksStateStore.open(dir);
        RocksStateStore same = RocksStateStore.open(other)) {
      assertThat(keys(store.keys().pending(), ALL))
          .hasSize(3)
          .isEqualTo(keys(same.keys().pending(), ALL));
    }
  }

  private static HistoryHash overwriteAndCompact(Path dir, boolean writesLayout3) throws Exception {
    try (RocksStateStore store = open(dir, writesLayout3)) {
      assertThat(keys(store.keys().pending(), ALL)).hasSize(3);
      put(store, key(1), LARGE);
      long revision = store.keys().pending().revision();
      store.keys().compact(revision);
      commit(store);
      assertThat(RocksKeyStoreTest.purged(store, revision)).isTrue();
      return hash(store);
    }
  }

  @Test
  void missingValueIsCorruptionUnlessTheKeyIsDeleted() {
    VersionedKeyValue keyValue =
        new VersionedKeyValue(key(1), ByteArray.wrap(new byte[LARGE]), 2, 2, 1, 0);
    try (RocksStateStore store = openWithoutValues("state")) {
      store.keys().write(2, List.of(new KeyEvent.Put(keyValue)));
      commit(store);
    }
    Path dir = temp.resolve("state");
    try (Database database = Database.open(dir)) {
      database.batch().delete(KeyCodec.versionKey(key(1), 2));
      database.commit(() -> {});
    }
    try (RocksStateStore store = RocksStateStore.open(dir)) {
      KeyView view = store.keys().pending();
      String missing = "the value that a key has had since revision 2 is missing";
      assertThatThrownBy(() -> view.get(key(1), 2))
          .isInstanceOf(StateStoreException.class)
          .hasMessageContaining(missing);
      assertThatThrownBy(() -> keys(view, ALL))
          .isInstanceOf(StateStoreException.class)
          .hasMessageContaining(missing);
      assertThat(view.getWithoutValue(key(1), 2)).isNotNull();
    }
    try (Database database = Database.open(dir)) {
      database.batch().delete(KeyCodec.currentKey(key(1)));
      database.commit(() -> {});
      VersionedKeyValue found =
          database.find(
              (db, readOptions) -> CurrentRows.withValue(db, readOptions, keyValue, null));
      assertThat(found).isNull();
    }
  }

  // ---------------------------------------------------------------- words

  private static ByteArray key(int number) {
    return ByteArray.utf8("k" + number);
  }

  private static RocksStateStore open(Path dir, boolean writesLayout3) {
    CurrentRows rows = writesLayout3 ? CurrentRows.DEFAULT : new CurrentRows(bytes -> true);
    return RocksStateStore.open(dir, RevokedKeyCleaner.BATCH_KEYS, rows, ApplyCache.BYTES_MAX);
  }

  /** Opens a store none of whose current rows has a value, unless it is empty. */
  private RocksStateStore openWithoutValues(String name) {
    return RocksStateStore.open(
        temp.resolve(name),
        RevokedKeyCleaner.BATCH_KEYS,
        new CurrentRows(bytes -> bytes == 0),
        ApplyCache.BYTES_MAX);
  }

  private static VersionedKeyValue put(RocksStateStore store, ByteArray key, int valueBytes) {
    KeyView view = store.keys().pending();
    long revision = view.revision() + 1;
    VersionedKeyValue before = view.getWithoutValue(key, view.revision());
    byte[] value = new byte[valueBytes];
    new Random(revision).nextBytes(value);
    VersionedKeyValue now =
        new VersionedKeyValue(
            key,
            ByteArray.wrap(value),
            before == null ? revision : before.createRevision(),
            revision,
            before == null ? 1 : before.version() + 1,
            0);
    store.keys().write(revision, List.of(new KeyEvent.Put(now)));
    return now;
  }

  private static HistoryHash hash(RocksStateStore store) {
    try (KeyReadTransaction reading = store.openKeys()) {
      return reading.hash(reading.revision());
    }
  }

  private static List<VersionedKeyValue> keys(KeyView view, KeyBounds range) {
    List<VersionedKeyValue> keys = new ArrayList<>();
    view.forEach(range, view.revision(), keys::add);
    return keys;
  }

  private static List<String> currentRows(Path dir) {
    List<String> found = new ArrayList<>();
    try (Database database = Database.open(dir)) {
      return database.read(
          (db, readOptions) -> {
            byte[] end = KeyCodec.afterKind(StateCodec.KIND_CURRENT);
            try (RowIterator rows =
                new RowIterator(db, readOptions, new byte[] {StateCodec.KIND_CURRENT}, end)) {
              for (; rows.isAtRow(); rows.next()) {
                byte[] row = rows.value();
                found.add("layout " + row[0] + ", " + row.length + " bytes");
              }
            }
            return found;
          });
    }
  }
}
