package io.leasehold.raft.storage.keys;

import static io.leasehold.raft.storage.Stores.ALL;
import static io.leasehold.raft.storage.Stores.awaitCleanedUp;
import static io.leasehold.raft.storage.Stores.commit;
import static io.leasehold.raft.storage.Stores.isCleanedUp;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.HistoryHash;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.RocksStateStore;
import io.leasehold.raft.storage.db.Database;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests deleting a range with many keys, in each row layout. */
@Timeout(120)
class RangeDeletionTest {
  private static final KeyBounds DELETED = KeyBounds.prefix(ByteArray.utf8("l/"));

  /** Some rows of history, the last not whole. */
  private static final int KEYS = 5 * KeyCodec.CHANGES_PER_ROW_MAX + 7;

  /** At which the keys are put, and the one after it, at which they are deleted. */
  private static final long PUT = 2;

  private static final long DELETION = 3;

  @TempDir Path temp;

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CurrentRows.REPEATED_BYTES_MAX})
  void readersSeeTheSameStateThroughoutCleanup(int repeatedBytesMax) {
    try (RocksStateStore store = open(temp.resolve("state"), repeatedBytesMax)) {
      putKeys(store);
      deleteRange(store);
      check(store.keys().pending());
      commit(store);
      HistoryHash hash = null;
      int moments = 0;
      boolean wasWritten = false;
      while (!wasWritten) {
        wasWritten = isCleanedUp(store);
        try (KeyReadTransaction reading = store.openKeys()) {
          check(reading);
          HistoryHash now = reading.hash(DELETION);
          assertThat(hash == null ? now : hash).isEqualTo(now);
          hash = now;
        }
        check(store.keys().pending());
        moments++;
      }
      assertThat(moments).as("moments looked at").isGreaterThan(1);
      commit(store); // from now on it is named no longer
      try (KeyReadTransaction reading = store.openKeys()) {
        check(reading);
        assertThat(reading.hash(DELETION)).isEqualTo(hash);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CurrentRows.REPEATED_BYTES_MAX})
  void finalRowsEqualThoseOfKeyByKeyDeletion(int repeatedBytesMax) {
    Path atOnce = temp.resolve("at-once");
    try (RocksStateStore store = open(atOnce, repeatedBytesMax)) {
      putKeys(store);
      deleteRange(store);
      commit(store);
      awaitCleanedUp(store);
    }
    Path oneByOne = temp.resolve("one-by-one");
    try (RocksStateStore store = RocksStateStore.open(oneByOne)) {
      putKeys(store);
      store.keys().write(DELETION, deletions());
      commit(store);
    }
    assertThat(rows(atOnce)).isEqualTo(rows(oneByOne));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CurrentRows.REPEATED_BYTES_MAX})
  void cleanupResumesAfterARestart(int repeatedBytesMax) {
    Path dir = temp.resolve("state");
    try (RocksStateStore store = open(dir, repeatedBytesMax)) {
      putKeys(store);
      deleteRange(store);
      commit(store);
    }
    for (int restart = 0; restart < 3; restart++) {
      try (RocksStateStore store = open(dir, repeatedBytesMax);
          KeyReadTransaction reading = store.openKeys()) {
        check(reading);
      }
    }
    try (RocksStateStore store = open(dir, repeatedBytesMax)) {
      awaitCleanedUp(store);
      commit(store);
    }
    try (Database database = Database.open(dir)) {
      StoredKeys stored = new StoredKeys(database);
      assertThat(stored.numbers().ended().isEmpty()).isTrue();
      assertThat(stored.countAt(ALL, DELETION)).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CurrentRows.REPEATED_BYTES_MAX})
  void cleanupResumesOnAMemberThatLoadsASnapshot(int repeatedBytesMax) {
    Path snapshot = temp.resolve("snapshot");
    try (RocksStateStore store = open(temp.resolve("state"), repeatedBytesMax)) {
      putKeys(store);
      deleteRange(store);
      commit(store);
      store.checkpoint(snapshot);
    }
    Path other = temp.resolve("other");
    try (RocksStateStore store = open(other, repeatedBytesMax)) {
      store.replaceWith(snapshot);
      try (KeyReadTransaction reading = store.openKeys()) {
        check(reading);
      }
      awaitCleanedUp(store);
      commit(store);
    }
    checkVersions(other);
  }

  /** Checks that the rows say by themselves when the keys ceased to be. */
  private static void checkVersions(Path dir) {
    try (Database database = Database.open(dir)) {
      StoredKeys stored = new StoredKeys(database);
      assertThat(stored.countAt(ALL, PUT)).isEqualTo(KEYS + 1);
      assertThat(stored.countAt(ALL, DELETION)).isEqualTo(1);
      assertThat(stored.deletedRanges(stored.numbers().ended()).isEmpty()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, CurrentRows.REPEATED_BYTES_MAX})
  void deletionRemovesEarlierButNotLaterPutsOfTheSameCommit(int repeatedBytesMax) {
    try (RocksStateStore store = open(temp.resolve("state"), repeatedBytesMax)) {
      putKeys(store);
      ByteArray before = ByteArray.utf8("l/before");
      put(store, DELETION, before);
      List<KeyEvent> deletions = new ArrayList<>();
      store
          .keys()
          .pending()
          .forEach(
              DELETED,
              DELETION,
              keyValue -> deletions.add(new KeyEvent.Deleted(keyValue.key(), DELETION + 1)));
      assertThat(deletions).hasSize(KEYS + 1);
      store.keys().deleteRange(DELETION + 1, DELETED, deletions);
      put(store, DELETION + 2, key(1));
      for (int check = 0; check < 2; check++) {
        KeyView view = store.keys().pending();
        assertThat(view.get(before, DELETION)).isNotNull();
        assertThat(view.get(before, DELETION + 1)).isNull();
        assertThat(view.get(key(1), DELETION + 1)).isNull();
        assertThat(names(view, ALL, DELETION + 2)).containsExactly(key(1), ByteArray.utf8("z"));
        assertThat(view.count(ALL, DELETION)).isEqualTo(KEYS + 2);
        assertThat(view.count(ALL, DELETION + 1)).isEqualTo(1);
        assertThat(view.count(ALL, DELETION + 2)).isEqualTo(2);
        commit(store);
      }
      awaitCleanedUp(store);
      try (KeyReadTransaction reading = store.openKeys()) {
        assertThat(names(reading, ALL, DELETION + 2)).containsExactly(key(1), ByteArray.utf8("z"));
        assertThat(reading.count(ALL, DELETION + 1)).isEqualTo(1);
        assertThat(reading.count(ALL, DELETION)).isEqualTo(KEYS + 2);
      }
    }
  }

  private static void check(KeyView view) {
    assertThat(view.get(key(1), DELETION)).isNull();
    assertThat(view.get(key(1), PUT)).isNotNull();
    assertThat(view.count(ALL, PUT)).isEqualTo(KEYS + 1);
    assertThat(view.count(ALL, DELETION)).isEqualTo(1);
    assertThat(names(view, ALL, DELETION)).containsExactly(ByteArray.utf8("z"));
    List<KeyEvent> events = new ArrayList<>();
    view.forEachEvent(DELETION, DELETION, events::add);
    assertThat(events).isEqualTo(deletions());
  }

  private static List<ByteArray> names(KeyView view, KeyBounds range, long revision) {
    List<ByteArray> names = new ArrayList<>();
    view.forEachWithoutValue(range, revision, keyValue -> names.add(keyValue.key()));
    List<ByteArray> withValues = new ArrayList<>();
    view.forEach(range, revision, keyValue -> withValues.add(keyValue.key()));
    assertThat(names).isEqualTo(withValues);
    return names;
  }

  private static List<String> rows(Path dir) {
    List<String> rows = new ArrayList<>();
    try (Database database = Database.open(dir)) {
      StoredKeys stored = new StoredKeys(database);
      stored.forEachCurrent(ALL, keyValue -> rows.add("current " + keyValue));
      stored.forEachVersion(
          row ->
              rows.add(
                  KeyCodec.keyOfVersion(row.key())
                      + "@"
                      + KeyCodec.revisionOfVersion(row.key())
                      + ", "
                      + row.value().length));
      stored.forEachEvent(PUT, DELETION, event -> rows.add("event " + event));
    }
    return rows;
  }

  private static RocksStateStore open(Path dir, int repeatedBytesMax) {
    return RocksStateStore.open(
        dir,
        RevokedKeyCleaner.BATCH_KEYS,
        new CurrentRows(bytes -> bytes <= repeatedBytesMax),
        ApplyCache.BYTES_MAX);
  }

  private static void deleteRange(RocksStateStore store) {
    store.keys().deleteRange(DELETION, DELETED, deletions());
  }

  private static List<KeyEvent> deletions() {
    List<KeyEvent> deletions = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      deletions.add(new KeyEvent.Deleted(key(i), DELETION));
    }
    return deletions;
  }

  private static void putKeys(RocksStateStore store) {
    List<KeyEvent> events = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      events.add(event(PUT, key(i)));
    }
    events.add(event(PUT, ByteArray.utf8("z")));
    store.keys().write(PUT, events);
    commit(store);
  }

  private static void put(RocksStateStore store, long revision, ByteArray key) {
    store.keys().write(revision, List.of(event(revision, key)));
  }

  private static KeyEvent event(long revision, ByteArray key) {
    return new KeyEvent.Put(
        new VersionedKeyValue(key, ByteArray.utf8("v" + revision), revision, revision, 1, 0));
  }

  private static ByteArray key(int i) {
    return ByteArray.utf8(String.format(Locale.ROOT, "l/%05d", i));
  }
}
