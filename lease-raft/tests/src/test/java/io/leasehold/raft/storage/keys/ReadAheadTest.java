package io.leasehold.raft.storage.keys;

import static io.leasehold.raft.storage.Stores.commit;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.RocksStateStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ReadAheadTest {
  private static final KeyBounds RANGE = KeyBounds.prefix(ByteArray.utf8("r/"));
  private static final int KEYS = 100;

  /** At which all keys are put. */
  private static final long PUT = 2;

  @TempDir Path temp;
  @AutoClose private RocksStateStore store;
  private ReadAhead ahead;

  @BeforeEach
  void putKeys() {
    store = RocksStateStore.open(temp.resolve("state"));
    ahead = new ReadAhead(store::openKeys);
    List<KeyEvent> events = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      events.add(put(key(i), PUT));
    }
    events.add(put(ByteArray.utf8("z"), PUT));
    store.keys().write(PUT, events);
    commit(store);
  }

  @Test
  void changesAfterThePrefetchAreVisible() throws Exception {
    ahead.begin(RANGE, false);
    awaitRead();
    store.keys().write(PUT + 1, List.of(new KeyEvent.Deleted(key(3), PUT + 1)));
    commit(store);
    ByteArray fresh = ByteArray.utf8("r/fresh");
    store.keys().write(PUT + 2, List.of(put(fresh, PUT + 2), put(ByteArray.utf8("a"), PUT + 2)));
    List<ByteArray> visited = new ArrayList<>();
    KeyView rows = store.keys().pending();
    assertThat(visit(RANGE, false, keyValue -> visited.add(keyValue.key()))).isNull();
    List<ByteArray> expected = new ArrayList<>();
    rows.forEach(RANGE, PUT + 2, keyValue -> expected.add(keyValue.key()));
    assertThat(visited).isEqualTo(expected).hasSize(KEYS).contains(fresh).doesNotContain(key(3));
  }

  @Test
  void visitorMayStopEarly() throws Exception {
    ahead.begin(RANGE, true);
    awaitRead();
    List<VersionedKeyValue> visited = new ArrayList<>();
    KeyBounds left = visit(RANGE, true, keyValue -> visited.add(keyValue) && visited.size() < 5);
    assertThat(left).isNull();
    assertThat(visited).hasSize(5);
    assertThat(visited.get(4).value()).isEqualTo(ByteArray.utf8("v"));
  }

  @Test
  void prefetchServesOnlyTheExactRangeAndOnlyOnce() throws Exception {
    assertThat(visit(RANGE, false, keyValue -> true)).isEqualTo(RANGE);
    ahead.begin(RANGE, false);
    awaitRead();
    KeyBounds other = KeyBounds.prefix(ByteArray.utf8("r"));
    assertThat(visit(other, false, keyValue -> true)).isEqualTo(other);
    assertThat(visit(RANGE, true, keyValue -> true)).as("values").isEqualTo(RANGE);
    assertThat(visit(RANGE, false, keyValue -> true)).isNull();
    assertThat(visit(RANGE, false, keyValue -> true)).isEqualTo(RANGE);
  }

  @Test
  void storeThatPrefetchedVisitsTheSameKeys() throws Exception {
    store.keys().willDelete(RANGE, false);
    CompletableFuture<Void> read = new CompletableFuture<>();
    store.whenReadAhead(RANGE, () -> read.complete(null));
    read.get(30, TimeUnit.SECONDS);
    for (int i = 0; i < 2; i++) { // from memory, and from the disk
      List<ByteArray> visited = new ArrayList<>();
      store
          .keys()
          .pending()
          .forEachWithoutValue(RANGE, PUT, keyValue -> visited.add(keyValue.key()));
      assertThat(visited).hasSize(KEYS).startsWith(key(0), key(1)).endsWith(key(KEYS - 1));
    }
  }

  @Test
  void keysAreReadFromDiskAfterALaterRevoke() throws Exception {
    ahead.begin(RANGE, false);
    awaitRead();
    EndedLeases before = EndedLeases.NONE.with(new EndedLease(7, PUT));
    EndedLeases after = before.with(new EndedLease(8, PUT + 1));
    KeyView rows = store.keys().pending();
    assertThat(ahead.visit(RANGE, false, rows, after, keyValue -> true)).isEqualTo(RANGE);
    ahead.begin(RANGE, false);
    awaitRead();
    assertThat(ahead.visit(RANGE, false, rows, before, keyValue -> true)).isNull();
  }

  @Test
  void withoutAThreadKeysAreReadFromTheDisk() {
    ReadAhead starved =
        new ReadAhead(
            store::openKeys,
            task -> {
              throw new OutOfMemoryError("unable to create native thread");
            });
    starved.begin(RANGE, false);
    int[] called = {0};
    starved.whenRead(RANGE, () -> called[0]++);
    assertThat(called[0]).isEqualTo(1);
    KeyView rows = store.keys().pending();
    assertThat(starved.visit(RANGE, false, rows, EndedLeases.NONE, keyValue -> true))
        .isEqualTo(RANGE);
  }

  private @Nullable KeyBounds visit(
      KeyBounds range, boolean wantsValues, KeyView.Visitor<VersionedKeyValue> visitor) {
    return ahead.visit(range, wantsValues, store.keys().pending(), EndedLeases.NONE, visitor);
  }

  private void awaitRead() throws Exception {
    CompletableFuture<Void> read = new CompletableFuture<>();
    ahead.whenRead(RANGE, () -> read.complete(null));
    read.get(30, TimeUnit.SECONDS);
  }

  private static KeyEvent put(ByteArray key, long revision) {
    return new KeyEvent.Put(
        new VersionedKeyValue(key, ByteArray.utf8("v"), revision, revision, 1, 0));
  }

  private static ByteArray key(int i) {
    return ByteArray.utf8(String.format(Locale.ROOT, "r/%05d", i));
  }
}
