package io.leasehold.raft.storage.keys;

import static io.leasehold.core.Polling.await;
import static io.leasehold.raft.storage.Stores.ALL;
import static io.leasehold.raft.storage.Stores.awaitCleanedUp;
import static io.leasehold.raft.storage.Stores.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
import io.leasehold.raft.storage.keys.KeyCodec.Numbers;
import io.leasehold.raft.storage.keys.KeyCounter.Counted;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class KeyCounterTest {
  private static final int INTERVAL_KEYS = 8;
  private static final int KEYS = 100;

  /** Keys with values of which a few are as much as an interval may have. */
  private static final int LARGE_KEYS = 90;

  private static final int LARGE_BYTES = 64 << 10;

  /** At which all keys are put. */
  private static final long PUT = 2;

  @TempDir Path temp;

  @BeforeEach
  void putKeys() {
    try (RocksStateStore store = RocksStateStore.open(dir())) {
      store.keys().write(PUT, puts(0, KEYS));
      store.commit(1, 1);
    }
  }

  @Test
  void allKeysAreCountedInBatches() {
    try (Database database = Database.open(dir())) {
      KeyCounter counter = new KeyCounter(database, INTERVAL_KEYS);
      assertThat(counter.latest()).isNull();
      int pieces = 0;
      while (counter.countBatch(Set.of())) {
        pieces++;
        assertThat(counter.count(ALL)).isEqualTo(KEYS); // whatever is counted already
      }
      assertThat(pieces).isGreaterThan(2);
      assertThat(counter.isWanted()).isFalse();
      Counted counted = counter.latest();
      assertThat(counted).isNotNull();
      assertThat(counted.revision()).isEqualTo(PUT);
      assertThat(counted.intervals().within(ALL)).isEqualTo(new KeyIntervals.Whole(ALL, KEYS));
      assertThat(counter.count(new KeyBounds(key(17), key(80)))).isEqualTo(63);
    }
  }

  @Test
  void intervalsThatGrowAreSplit() {
    try (Database database = Database.open(dir())) {
      KeyCounter counter = counted(database);
      int before = intervals(counter);
      KeyChanges changes = new KeyChanges();
      changes.write(PUT + 1, puts(KEYS, 2 * KEYS));
      writeCurrent(database, changes);
      database.commit(() -> counter.committed(changes, numbers(PUT + 1)));
      assertThat(counter.isWanted()).isTrue();
      countAll(counter);
      assertThat(counter.count(ALL)).isEqualTo(2 * KEYS);
      counter.committed(new KeyChanges(), numbers(PUT + 2).withCompactedRevision(PUT + 2));
      assertThat(intervals(counter)).isGreaterThan(before + KEYS / (3 * INTERVAL_KEYS));
    }
  }

  @Test
  void largeValuesEndABatchEarly() {
    putLarge();
    try (Database database = Database.open(dir())) {
      KeyCounter counter = new KeyCounter(database, KEYS + LARGE_KEYS);
      assertThat(counter.countBatch(Set.of())).isTrue();
      Counted first = counter.latest();
      assertThat(first).isNotNull();
      assertThat(first.intervals().end()).as("the end of the first piece").isNotNull();
      countAll(counter);
      checkIntervals(database, counter, KEYS + LARGE_KEYS);
    }
  }

  @Test
  void intervalsWithLargeValuesAreSplitWhereTheirKeysWereCounted() {
    int intervalKeys = LARGE_KEYS / 3;
    try (Database database = Database.open(dir())) {
      KeyCounter counter = new KeyCounter(database, intervalKeys);
      countAll(counter);
      KeyChanges changes = new KeyChanges();
      changes.write(PUT + 1, largePuts());
      writeCurrent(database, changes);
      database.commit(() -> counter.committed(changes, numbers(PUT + 1)));
      countAll(counter);
      counter.committed(new KeyChanges(), numbers(PUT + 2).withCompactedRevision(PUT + 2));
      KeyIntervals intervals = checkIntervals(database, counter, KEYS + LARGE_KEYS);
      assertThat(intervals.size())
          .as("more intervals than the number of keys calls for")
          .isGreaterThan((KEYS + LARGE_KEYS) / intervalKeys);
    }
  }

  /** Checks each interval by itself. */
  private static KeyIntervals checkIntervals(Database database, KeyCounter counter, int keys) {
    Counted counted = counter.latest();
    assertThat(counted).isNotNull();
    KeyIntervals intervals = counted.intervals();
    assertThat(intervals.within(ALL)).isEqualTo(new KeyIntervals.Whole(ALL, keys));
    StoredKeys stored = new StoredKeys(database);
    for (int i = 0; i < intervals.size(); i++) {
      KeyBounds range = intervals.rangeOf(i);
      assertThat(intervals.within(range))
          .isEqualTo(new KeyIntervals.Whole(range, stored.countCurrent(range)));
    }
    return intervals;
  }

  @Test
  void aNewKeyThatATransactionWroteTwiceIsCounted() {
    try (RocksStateStore store = RocksStateStore.open(dir(), 1)) {
      awaitCounted(store);
      ByteArray twice = ByteArray.utf8("twice");
      long revision = PUT + 1;
      VersionedKeyValue second =
          new VersionedKeyValue(twice, ByteArray.EMPTY, revision, revision, 2, 0);
      store.keys().write(revision, List.of(new KeyEvent.Put(second)));
      assertThat(store.keys().pending().count(ALL, revision)).isEqualTo(KEYS + 1);
      commit(store);
      assertThat(store.keys().pending().count(ALL, revision)).isEqualTo(KEYS + 1);
      try (KeyReadTransaction reading = store.openKeys()) {
        assertThat(reading.count(ALL, revision)).isEqualTo(KEYS + 1);
        assertThat(reading.count(ALL, PUT)).isEqualTo(KEYS);
      }
    }
  }

  @Test
  void keyPutAgainBeforeLeaseCleanupIsCountedOnce() {
    long leaseId = 7;
    try (RocksStateStore store = RocksStateStore.open(dir(), 1)) {
      awaitCounted(store);
      List<KeyEvent> attached = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        attached.add(new KeyEvent.Put(attachedKey(i, PUT + 1, leaseId)));
      }
      store.keys().write(PUT + 1, attached);
      attached.forEach(event -> store.keys().attach(leaseId, event.key()));
      commit(store);
      store.keys().deleteAttached(PUT + 2, leaseId);
      store.keys().write(PUT + 3, List.of(new KeyEvent.Put(attachedKey(2, PUT + 3, 0))));
      commit(store);
      awaitCleanedUp(store);
      commit(store); // from now on the lease is named no longer
      assertThat(store.keys().pending().count(ALL, PUT + 3)).isEqualTo(KEYS + 1);
      try (KeyReadTransaction reading = store.openKeys()) {
        assertThat(reading.count(ALL, PUT + 3)).isEqualTo(KEYS + 1);
        assertThat(reading.count(ALL, PUT + 2)).isEqualTo(KEYS);
        assertThat(reading.count(ALL, PUT + 1)).isEqualTo(KEYS + 5);
      }
    }
  }

  private static VersionedKeyValue attachedKey(int i, long revision, long leaseId) {
    return new VersionedKeyValue(
        ByteArray.utf8("l/" + i), ByteArray.EMPTY, revision, revision, 1, leaseId);
  }

  private static void awaitCounted(RocksStateStore store) {
    await().until(() -> store.keysAbout(ALL) >= KEYS);
  }

  @Test
  void inconsistentCountsAreRecomputed() {
    try (Database database = Database.open(dir())) {
      KeyCounter counter = counted(database);
      KeyChanges changes = new KeyChanges();
      changes.write(PUT + 1, puts(0, KEYS)); // as if none of them had been there
      changes.write(PUT + 2, puts(0, KEYS));
      counter.committed(changes, numbers(PUT + 2));
      assertThat(counter.count(ALL)).isEqualTo(3 * KEYS);
      countAll(counter);
      assertThat(counter.count(ALL)).isEqualTo(KEYS);
    }
  }

  @Test
  void countingWaitsForPendingLeaseCleanup() {
    EndedLease lease = new EndedLease(7, PUT + 1);
    try (Database database = Database.open(dir())) {
      database.batch().put(KeyCodec.numbersKey(), KeyCodec.numbers(numbers(PUT + 1).with(lease)));
      database.commit(() -> {});
      KeyCounter counter = new KeyCounter(database, INTERVAL_KEYS);
      assertThat(counter.countBatch(Set.of())).isFalse();
      assertThat(counter.isWanted()).isTrue();
      assertThat(counter.countBatch(Set.of(lease))).isTrue();
    }
  }

  @Test
  void readersCountTheKeysOfAReopenedStore() {
    try (RocksStateStore store = RocksStateStore.open(dir(), 1)) {
      for (int i = 0; i < KEYS; i++) {
        long revision = store.keys().pending().revision() + 1;
        store.keys().write(revision, List.of(new KeyEvent.Deleted(key(i), revision)));
        assertThat(store.keys().pending().count(ALL, revision)).isEqualTo(KEYS - i - 1);
        commit(store);
        try (KeyReadTransaction reading = store.openKeys()) {
          assertThat(reading.count(ALL, revision)).isEqualTo(KEYS - i - 1);
          assertThat(reading.count(ALL, PUT)).isEqualTo(KEYS);
        }
      }
    }
  }

  private static KeyCounter counted(Database database) {
    KeyCounter counter = new KeyCounter(database, INTERVAL_KEYS);
    countAll(counter);
    return counter;
  }

  private static void countAll(KeyCounter counter) {
    while (counter.countBatch(Set.of())) {
      assertThat(counter.isWanted()).isTrue();
    }
  }

  private static int intervals(KeyCounter counter) {
    Counted counted = counter.latest();
    assertThat(counted).isNotNull();
    return counted.intervals().size();
  }

  /** Writes the values into the current rows too, as state layout 2 has them. */
  private void putLarge() {
    CurrentRows rows = new CurrentRows(bytes -> true);
    try (RocksStateStore store =
        RocksStateStore.open(dir(), RevokedKeyCleaner.BATCH_KEYS, rows, ApplyCache.BYTES_MAX)) {
      store.keys().write(PUT + 1, largePuts());
      store.commit(2, 1);
    }
  }

  private static List<KeyEvent> largePuts() {
    List<KeyEvent> puts = new ArrayList<>();
    for (int i = 0; i < LARGE_KEYS; i++) {
      ByteArray key = ByteArray.utf8(String.format(Locale.ROOT, "large/%05d", i));
      ByteArray value = ByteArray.wrap(new byte[LARGE_BYTES]);
      puts.add(new KeyEvent.Put(new VersionedKeyValue(key, value, PUT + 1, PUT + 1, 1, 0)));
    }
    return puts;
  }

  private static void writeCurrent(Database database, KeyChanges changes) {
    changes.forEachNewest(
        event -> {
          VersionedKeyValue keyValue = ((KeyEvent.Put) event).keyValue();
          database.batch().put(KeyCodec.currentKey(event.key()), KeyCodec.record(keyValue));
        });
  }

  private static Numbers numbers(long revision) {
    return Numbers.FIRST.withRevision(revision);
  }

  private static List<KeyEvent> puts(int from, int to) {
    List<KeyEvent> puts = new ArrayList<>();
    for (int i = from; i < to; i++) {
      puts.add(new KeyEvent.Put(new VersionedKeyValue(key(i), ByteArray.EMPTY, PUT, PUT, 1, 0)));
    }
    return puts;
  }

  private static ByteArray key(int i) {
    return ByteArray.utf8(String.format(Locale.ROOT, "key/%05d", i));
  }

  private Path dir() {
    return temp.resolve("state");
  }
}
