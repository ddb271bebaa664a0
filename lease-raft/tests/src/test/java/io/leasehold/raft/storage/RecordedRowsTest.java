package io.leasehold.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.auth.User;
import io.leasehold.core.command.Description;
import io.leasehold.core.event.StoredEvents;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.Holder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that lease holders, attachment records and events survive a restart. */
class RecordedRowsTest {
  private static final long LEASE = 7;
  private static final long USER = 9;

  @TempDir Path dir;

  @Test
  void holdersAreReadAsTheyWereWritten() {
    Holder described =
        new Holder(
            "größe",
            USER,
            "10.0.0.7",
            new Description("web-3", new TreeMap<>(Map.of("host", "w", "service", "ordres"))));
    Holder named = new Holder("ann", User.NO_ID, "", Description.NONE);
    try (RocksStateStore store = RocksStateStore.open(dir.resolve("state"))) {
      store.records().putLease(1, 1000, 0, described);
      store.records().putLease(2, 1000, 5000, described);
      store.records().putLease(3, 1000, 0, named);
      store.records().putLease(4, 1000, 0, Holder.UNKNOWN);
      store.records().putLease(5, 1000, 0, USER);
      store.commit(1, 1);
    }
    TreeMap<Long, Holder> holders = new TreeMap<>();
    List<Long> ends = new ArrayList<>();
    try (RocksStateStore store = RocksStateStore.open(dir.resolve("state"))) {
      store
          .records()
          .forEachLease(
              (leaseId, ttlMillis, endMillis, holder) -> {
                holders.put(leaseId, holder);
                ends.add(endMillis);
              });
    }
    assertThat(holders)
        .containsExactly(
            Map.entry(1L, described),
            Map.entry(2L, described),
            Map.entry(3L, named),
            Map.entry(4L, Holder.UNKNOWN),
            Map.entry(5L, Holder.ofUser(USER)));
    assertThat(ends).containsExactlyInAnyOrder(0L, 5000L, 0L, 0L, 0L);
  }

  @Test
  void attachmentsAreReadAsTheyWereWrittenCommittedOrNot() {
    Attachment described =
        new Attachment(ByteArray.utf8("a"), 2, 1_800_000_000_000L, ByteArray.utf8("web-3"));
    Attachment plain = Attachment.of(ByteArray.utf8("b"));
    try (RocksStateStore store = RocksStateStore.open(dir.resolve("state"))) {
      put(store, 2, described.key());
      store.keys().attach(LEASE, described);
      put(store, 3, plain.key());
      store.keys().attach(LEASE, plain.key());
      assertThat(attachments(store)).containsExactly(described, plain);
      store.commit(1, 1);
      assertThat(attachments(store)).containsExactly(described, plain);
      assertThat(store.keys().attachment(LEASE, described.key())).isEqualTo(described);
      try (KeyReadTransaction reading = store.openKeys()) {
        List<Attachment> all = new ArrayList<>();
        reading.forEachAttachment(
            (leaseId, attachment) -> {
              assertThat(leaseId).isEqualTo(LEASE);
              return all.add(attachment);
            });
        assertThat(all).containsExactly(described, plain);
      }
      store.keys().detach(LEASE, described.key());
      assertThat(attachments(store)).containsExactly(plain);
      store.commit(2, 1);
      assertThat(attachments(store)).containsExactly(plain);
    }
  }

  private static void put(RocksStateStore store, long revision, ByteArray key) {
    VersionedKeyValue keyValue =
        new VersionedKeyValue(key, ByteArray.EMPTY, revision, revision, 1, LEASE);
    store.keys().write(revision, List.of(new KeyEvent.Put(keyValue)));
  }

  private static List<Attachment> attachments(RocksStateStore store) {
    List<Attachment> attachments = new ArrayList<>();
    store.keys().pending().forEachAttachment(LEASE, attachments::add);
    return attachments;
  }

  @Test
  void eventsAreReadBackwardsAndDeletedInRanges() {
    try (RocksStateStore store = RocksStateStore.open(dir.resolve("state"))) {
      for (int index = 1; index <= 9; index++) {
        store.records().putEvents(index, ByteArray.utf8("event " + index));
        store.commit(index, 1);
      }
      assertThat(store.eventsBefore(Long.MAX_VALUE, 1))
          .containsExactly(new StoredEvents(9, ByteArray.utf8("event 9")));
      assertThat(store.eventsBefore(9, 14)).extracting(StoredEvents::index).containsExactly(8L, 7L);
      store.records().deleteEvents(1, 6);
      store.commit(10, 1);
      assertThat(store.eventsBefore(Long.MAX_VALUE, 1000))
          .extracting(StoredEvents::index)
          .containsExactly(9L, 8L, 7L, 6L);
      store.records().putEvents(-3, ByteArray.utf8("before a restore"));
      store.commit(11, 1);
      List<Long> inOrder = new ArrayList<>();
      store.records().forEachEvents((index, record) -> inOrder.add(index));
      assertThat(inOrder).containsExactly(-3L, 6L, 7L, 8L, 9L);
      assertThat(store.eventsBefore(6, 1000)).extracting(StoredEvents::index).containsExactly(-3L);
    }
  }

  @Test
  void eventsAreReadAsTheyWereWrittenLastCommittedOrNot() {
    try (RocksStateStore store = RocksStateStore.open(dir.resolve("state"))) {
      for (int index = 1; index <= 6; index++) {
        store.records().putEvents(index, ByteArray.utf8("event " + index));
      }
      assertThat(texts(store.records().events(2, 4))).containsExactly("event 2", "event 3");
      store.commit(6, 1);
      store.records().putEvents(7, ByteArray.utf8("event 7"));
      store.records().deleteEvents(1, 5);
      store.records().putEvents(1, ByteArray.utf8("events 1 to 4"));
      store.records().deleteEvents(6, 7);
      assertThat(texts(store.records().events(1, 8)))
          .containsExactly("events 1 to 4", "event 5", "event 7");
      assertThat(texts(store.records().events(2, 6))).containsExactly("event 5");
      store.commit(7, 1);
      assertThat(texts(store.records().events(-9, Long.MAX_VALUE)))
          .containsExactly("events 1 to 4", "event 5", "event 7");
    }
  }

  private static List<String> texts(List<StoredEvents> events) {
    return events.stream()
        .map(event -> new String(event.record().array(), StandardCharsets.UTF_8))
        .toList();
  }
}
