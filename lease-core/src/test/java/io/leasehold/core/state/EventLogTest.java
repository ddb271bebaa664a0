package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.EventRecorder;
import io.leasehold.core.event.MergedEvents;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lease.LeaseWithHolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

/** Tests that trimming keeps the latest events per name, identically on all members. */
class EventLogTest {
  private static final long NOON = 1_800_000_000_000L;
  private static final long MINUTE = TimeUnit.MINUTES.toMillis(1);

  /** So that few ends take much room. */
  private static final String LONG_NAME = "k".repeat(1000);

  private final MemoryStore store = new MemoryStore();
  private final EventLog log = new EventLog(store);
  private final EventRecorder recorder = new EventRecorder(new LeaseTable());
  private long index;
  private long leases;

  /** Ends leases in one entry, each with one key, and returns the record. */
  private ByteArray end(long afterMillis, int count, LongFunction<String> keyOfLease) {
    recorder.entryBegins(++index, NOON + afterMillis, true);
    recorder.commandBegins(ClientIdentity.NONE);
    recorder.endsBegin(EndCause.EXPIRED);
    List<Lease> ended = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Lease lease = new LeaseWithHolder(++leases, 10_000, 0, Holder.UNKNOWN);
      ended.add(lease);
      recorder.endBegins(lease);
      String key = keyOfLease.apply(leases);
      if (!key.isEmpty()) {
        recorder.ended(new Attachment(ByteArray.utf8(key), leases, NOON, ByteArray.EMPTY));
      }
      recorder.endComplete();
    }
    recorder.endsComplete(EndCause.EXPIRED, ended);
    return add();
  }

  private ByteArray add() {
    ByteArray record = Objects.requireNonNull(recorder.entryEnds(0)).kept();
    log.add(index, record);
    return record;
  }

  private void endMany(long afterMillis, long bytes, String parent) {
    for (long written = 0; written < bytes; ) {
      written += end(afterMillis, 100, lease -> parent + "/" + lease).length();
    }
  }

  private static String lock(String name, long lease) {
    return name + "/" + Long.toHexString(lease);
  }

  private List<TimedEvent> kept() {
    List<TimedEvent> events = new ArrayList<>();
    store.forEachEvents((at, record) -> EventReader.read(at, record, events::add));
    return events;
  }

  /** Returns the leases that have ended with keys under a name, in order. */
  private List<Long> keptOf(String name) {
    List<Long> leaseIds = new ArrayList<>();
    for (TimedEvent timed : kept()) {
      if (timed.event() instanceof ClusterEvent.LeaseEnded end
          && end.keys().stream()
              .anyMatch(key -> key.key().startsWith(ByteArray.utf8(name + "/")))) {
        leaseIds.add(end.leaseId());
      }
    }
    return leaseIds;
  }

  private long storedBytes() {
    long[] bytes = {0};
    store.forEachEvents((at, record) -> bytes[0] += record.length());
    return bytes[0];
  }

  private void assertThatACopyAgrees() {
    MemoryStore copied = store.copy();
    EventLog copy = new EventLog(copied);
    copy.reload();
    assertThat(copy.hash()).isEqualTo(log.hash());
    assertThat(copy.lastIndex()).isEqualTo(index);
    // It also has to give up the same events from now on.
    for (int i = 0; i < 100; i++) {
      ByteArray record = end(0, 100, lease -> LONG_NAME + lease % 7 + "/" + lease);
      copy.add(index, record);
      assertThat(copy.hash()).isEqualTo(log.hash());
    }
  }

  @Test
  void aQuietLockKeepsItsLastHoldersWhenVeryManyLeasesEnd() {
    for (int i = 0; i < 25; i++) {
      var unused = end(0, 1, lease -> lock("locks/quiet", lease));
    }
    var unusedLease = end(0, 1, lease -> "");
    List<TimedEvent> before = kept();
    endMany(MINUTE, 2 * EventLog.BYTES_MAX, LONG_NAME);

    assertThat(keptOf("locks/quiet"))
        .containsExactlyElementsOf(
            before.subList(5, 25).stream().map(EventLogTest::lease).toList());
    assertThat(kept()).startsWith(before.get(5)).doesNotContain(before.get(25));
    assertThat(storedBytes())
        .isLessThanOrEqualTo(EventLog.BYTES_MAX)
        .isGreaterThan(EventLog.BYTES_MAX / 2);
    assertThatACopyAgrees();
  }

  private static long lease(TimedEvent timed) {
    return ((ClusterEvent.LeaseEnded) timed.event()).leaseId();
  }

  @Test
  void eventsOfWaitersDoNotEvictThoseOfHolders() {
    // The holder has the least token and ends last.
    long holder = ++leases;
    Lease first = new LeaseWithHolder(holder, 10_000, 0, Holder.UNKNOWN);
    for (int i = 0; i < 30; i++) {
      var unused = end(0, 1, lease -> lock("locks/contended", lease));
    }
    recorder.entryBegins(++index, NOON, true);
    recorder.endsBegin(EndCause.EXPIRED);
    recorder.endBegins(first);
    recorder.ended(
        new Attachment(
            ByteArray.utf8(lock("locks/contended", holder)), holder, NOON, ByteArray.EMPTY));
    recorder.endComplete();
    recorder.endsComplete(EndCause.EXPIRED, List.of(first));
    var unusedRecord = add();
    endMany(MINUTE, EventLog.BYTES_MAX, LONG_NAME);
    assertThat(keptOf("locks/contended")).containsExactly(holder);
  }

  @Test
  void oldestEventsAreEvictedWhenThereAreTooManyNames() {
    for (long written = 0; written < 2 * EventLog.BYTES_MAX; ) {
      written += end(0, 100, lease -> lock(LONG_NAME + lease, lease)).length();
    }
    assertThat(storedBytes())
        .isLessThanOrEqualTo(EventLog.BYTES_MAX)
        .isGreaterThan(EventLog.BYTES_MAX / 2);
    List<Long> left = kept().stream().map(EventLogTest::lease).toList();
    assertThat(left).isSorted().endsWith(leases).hasSize((int) (leases - left.get(0) + 1));
    assertThatACopyAgrees();
  }

  @Test
  void eventsOlderThanADayAreReducedWhenThereAreMany() {
    endMany(0, EventLog.OLD_BYTES_MAX + (1 << 20), LONG_NAME);
    int all = kept().size();
    var unusedYoung = end(EventLog.KEPT_MILLIS - MINUTE, 1, lease -> "");
    assertThat(kept()).hasSize(all + 1);
    var unusedOld = end(EventLog.KEPT_MILLIS + MINUTE, 1, lease -> "");
    assertThat(kept()).hasSizeLessThan(all).hasSizeGreaterThan(all / 2);
    assertThatACopyAgrees();
  }

  @Test
  void mergedEventsAreReadAsTheyWereWritten() {
    var unused = end(0, 3, lease -> "a/" + lease);
    recorder.entryBegins(++index, NOON + MINUTE, true);
    recorder.commandBegins(new ClientIdentity("ann", "10.0.0.3:4711"));
    recorder.leaderChanged(7, "n2");
    recorder.memberRegistered("n4", "http://n4:2380");
    recorder.memberLeft("n3");
    recorder.restored();
    recorder.detached(
        5, new Attachment(ByteArray.utf8("b"), 3, NOON, ByteArray.utf8("web-3")), true);
    ByteArray record = add();
    List<TimedEvent> all = kept();
    assertThat(all).hasSize(8);

    ByteArray merged = MergedEvents.write(all);
    List<TimedEvent> read = new ArrayList<>();
    EventReader.read(99, merged, read::add);
    assertThat(read).isEqualTo(all);
    assertThat(MergedEvents.isMerged(merged)).isTrue();
    assertThat(MergedEvents.isMerged(record)).isFalse();
  }
}
