package io.leasehold.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.KeyView.Visitor;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that a cursor and the recent queues answer as a plain scan does, while random keys change.
 */
final class RangeShortcutsTest {
  private static final KeyBounds QUEUE = KeyBounds.prefix(ByteArray.utf8("a/"));

  private final MemoryKeyStore store = new MemoryKeyStore();
  private final Random random = new Random(1);
  private int scans;

  private void change() {
    long revision = store.revision() + 1;
    ByteArray key = ByteArray.utf8("ab".charAt(random.nextInt(2)) + "/" + random.nextInt(12));
    ByteArray value = ByteArray.wrap(new byte[random.nextInt(200) == 0 ? 300_000 : 3]);
    store.write(
        revision,
        List.of(
            store.get(key, revision - 1) == null
                ? new KeyEvent.Put(new VersionedKeyValue(key, value, revision, revision, 1, 0))
                : new KeyEvent.Deleted(key, revision)));
  }

  private static TxnOpResult.Range answer(RangeView view, RangeQuery query) {
    return RangeQueries.answer(view, query, AnswerBudget.UNBOUNDED);
  }

  @Test
  void thePartsOfACursorAddUpToTheAnswer() {
    for (int step = 0; step < 2000; step++) {
      change();
      RangeQuery query =
          new RangeQuery(
              QUEUE,
              random.nextLong(store.revision()),
              random.nextInt(8),
              RangeQuery.SortTarget.KEY,
              RangeQuery.SortOrder.NONE,
              random.nextBoolean() ? 0 : step / 2,
              0,
              0,
              0,
              random.nextBoolean(),
              random.nextInt(9) == 0);
      RangeCursor cursor = new RangeCursor(store, query);
      List<VersionedKeyValue> keys = new ArrayList<>();
      TxnOpResult.Range part;
      do {
        part = cursor.next(random.nextInt(1000));
        keys.addAll(part.keyValues());
      } while (cursor.hasNext());
      assertThat(new TxnOpResult.Range(keys, part.count(), part.more()))
          .isEqualTo(answer(store, query));
    }
  }

  @Test
  void aWaitersReadSeldomScans() {
    RecentQueues queues = new RecentQueues();
    KeyView counting =
        new ForwardingKeyView() {
          @Override
          protected KeyView delegate() {
            return store;
          }

          @Override
          public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
            scans++;
            super.forEach(range, revision, visitor);
          }
        };
    for (int step = 0; step < 2000; step++) {
      IntStream.range(0, random.nextInt(step % 50 == 0 ? 70 : 3)).forEach(i -> change());
      RangeQuery query =
          new RangeQuery(
              QUEUE,
              0,
              1,
              RangeQuery.SortTarget.CREATE,
              RangeQuery.SortOrder.DESCEND,
              0,
              0,
              0,
              store.revision() - random.nextInt(20),
              false,
              false);
      assertThat(answer(queues.viewFor(counting, query), query)).isEqualTo(answer(store, query));
    }
    assertThat(scans).isBetween(10, 300);
  }

  private static RangeQuery byAge(KeyBounds range, long revision, long limit, boolean keysOnly) {
    return new RangeQuery(
        range,
        revision,
        limit,
        RangeQuery.SortTarget.CREATE,
        RangeQuery.SortOrder.DESCEND,
        0,
        0,
        0,
        0,
        keysOnly,
        false);
  }

  @Test
  void otherReadsBypassTheRecentQueues() {
    assertThat(
            List.of(
                RangeQuery.all(QUEUE),
                byAge(QUEUE, 0, 2, false),
                byAge(QUEUE, 1, 1, false),
                byAge(QUEUE, 0, 1, true)))
        .allSatisfy(query -> assertThat(new RecentQueues().viewFor(store, query)).isSameAs(store));
  }

  @Test
  void neitherAPartialNorALaterScanAnswersARead() {
    RecentQueues queues = new RecentQueues();
    KeyBounds all = new KeyBounds(ByteArray.utf8("a"), null);
    RangeQuery query = byAge(all, 0, 1, false);
    long empty = store.revision();
    IntStream.range(0, 10).forEach(i -> change());
    queues.viewFor(store, query).forEach(all, store.revision(), one -> false);
    assertThat(answer(queues.viewFor(store, query), query)).isEqualTo(answer(store, query));
    List<VersionedKeyValue> seen = new ArrayList<>();
    queues.viewFor(store, query).forEach(all, empty, seen::add);
    assertThat(seen).isEmpty();
  }
}
