package io.leasehold.raft.storage.keys;

import static io.leasehold.raft.storage.Stores.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.ForwardingKeyView;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.storage.keys.KeyCounter.Counted;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RangeCounterTest {
  private static final int INTERVAL_KEYS = 8;
  private static final long SEEDS = 20;

  private final PageCounts pages = new PageCounts();
  private MemoryKeyStore store = new MemoryKeyStore();

  /** Keys that the counter had the view count. */
  private long read;

  @Test
  void everyRangeIsCountedExactlyAtEveryRevision() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Random random = new Random(seed);
      store = new MemoryKeyStore();
      pages.clear();
      Counted counted = null;
      for (int i = 0; i < 300; i++) {
        change(key(random.nextInt(100)), random.nextInt(3));
        if (random.nextInt(20) == 0) {
          counted = counted();
        }
        if (random.nextInt(100) == 0) {
          long compacted = store.revision() - random.nextInt(10);
          if (compacted > store.compactedRevision()) {
            store.compact(compacted);
          }
        }
        long oldest = Math.max(1, store.compactedRevision());
        long revision = oldest + random.nextLong(store.revision() - oldest + 1);
        KeyBounds range = range(random);
        assertThat(new RangeCounter(new CountingView(), counted, pages).count(range, revision))
            .as("%s at %d, seed %d, change %d", range, revision, seed, i)
            .isEqualTo(store.count(range, revision));
      }
    }
  }

  @Test
  void aListingReadsFewKeysBesideThoseItReturns() {
    int keys = 4_000;
    int pageKeys = 100;
    for (int i = 0; i < keys; i++) {
      change(key(i), 0);
    }
    Counted counted = counted();
    long revision = store.revision();
    for (int at = 0; at < keys; at += pageKeys) {
      for (int i = 0; i < 50; i++) {
        change(key(at + i), i % 3); // in the way of what is listed
      }
      read = 0;
      KeyBounds rest = new KeyBounds(key(at), null);
      assertThat(new RangeCounter(new CountingView(), counted, pages).count(rest, revision))
          .isEqualTo(keys - at);
      assertThat(read).as("read for the page at %d", at).isLessThanOrEqualTo(2L * pageKeys);
    }
  }

  @Test
  void pagesOfOneListingMayBeAskedOfSeveralMembers() {
    int keys = 4_000;
    for (int i = 0; i < keys; i++) {
      change(key(i), 0);
    }
    long revision = store.revision();
    Counted counted = counted();
    assertThat(new RangeCounter(new CountingView(), counted, pages).count(ALL, revision))
        .isEqualTo(keys);
    for (int i = 0; i < keys; i++) {
      change(key(i), 0); // so many that it would take too long to look at them
    }
    counted = counted();
    for (int at = 300; at < keys; at += 300) {
      read = 0;
      KeyBounds rest = new KeyBounds(key(at), null);
      assertThat(new RangeCounter(new CountingView(), counted, pages).count(rest, revision))
          .isEqualTo(keys - at);
      assertThat(read).as("read for the page at %d", at).isEqualTo(300);
    }
  }

  /**
   * Puts a key, or deletes it if it is there, or does both at one revision. To delete a key that is
   * not there means to put it twice.
   */
  private void change(ByteArray key, int how) {
    long revision = store.revision() + 1;
    VersionedKeyValue before = store.get(key, store.revision());
    boolean isNew = before == null || how == 2;
    KeyEvent event =
        before != null && how == 1
            ? new KeyEvent.Deleted(key, revision)
            : new KeyEvent.Put(
                new VersionedKeyValue(
                    key,
                    ByteArray.EMPTY,
                    isNew ? revision : before.createRevision(),
                    revision,
                    isNew ? (how == 1 ? 2 : 1) : before.version() + 1,
                    0));
    store.write(revision, List.of(event));
  }

  private Counted counted() {
    List<VersionedKeyValue> keys = new ArrayList<>();
    store.forEach(ALL, store.revision(), keys::add);
    KeyIntervals intervals = new KeyIntervals(INTERVAL_KEYS);
    while (keys.size() > INTERVAL_KEYS) {
      intervals.append(
          INTERVAL_KEYS,
          KeyIntervals.between(keys.get(INTERVAL_KEYS - 1).key(), keys.get(INTERVAL_KEYS).key()));
      keys = keys.subList(INTERVAL_KEYS, keys.size());
    }
    intervals.append(keys.size(), null);
    return new Counted(store.revision(), intervals);
  }

  private static KeyBounds range(Random random) {
    ByteArray first = key(random.nextInt(100));
    return switch (random.nextInt(4)) {
      case 0 -> ALL;
      case 1 -> KeyBounds.single(first);
      case 2 -> new KeyBounds(first, null);
      default -> new KeyBounds(first, first.compareTo(key(50)) < 0 ? key(50) : null);
    };
  }

  private static ByteArray key(int i) {
    return ByteArray.utf8(String.format(Locale.ROOT, "key/%05d", i));
  }

  /** The store, and what is read of it. */
  private final class CountingView extends ForwardingKeyView {
    @Override
    protected KeyView delegate() {
      return store;
    }

    @Override
    public void forEach(KeyBounds range, long revision, Visitor<VersionedKeyValue> visitor) {
      throw new AssertionError("counted by values: " + range);
    }

    @Override
    public long count(KeyBounds range, long revision) {
      long count = store.count(range, revision);
      read += count;
      return count;
    }
  }
}
