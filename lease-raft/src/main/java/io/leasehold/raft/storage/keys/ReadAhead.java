package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.AnswerBudget;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.KeyView.Visitor;
import io.leasehold.core.key.VersionedKeyValue;
import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prefetches the keys of a range on its own thread before they are deleted. The apply thread, which
 * all writes wait for, then finds them in memory and reads only later changes.
 *
 * <p>One range at a time: each replaces the previous one. Unused keys are dropped when the memory
 * is needed.
 */
public final class ReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);

  /** Bytes of the keys that are read; no transaction may delete more. */
  private static final long BYTES_MAX = 64L << 20;

  /**
   * The maximum number of changes scanned since the prefetch; beyond it, rereading all keys is
   * faster.
   */
  private static final int CHANGES_MAX = 16_384;

  private final Supplier<KeyReadTransaction> readings;
  private final Executor threads;
  private volatile @Nullable Reading current;

  /**
   * @param readings opens the committed keys as of now
   */
  public ReadAhead(Supplier<KeyReadTransaction> readings) {
    this(readings, ReadAhead::startThread);
  }

  /**
   * @param threads runs each task on a thread of its own
   */
  ReadAhead(Supplier<KeyReadTransaction> readings, Executor threads) {
    this.readings = readings;
    this.threads = threads;
  }

  private static void startThread(Runnable task) {
    Thread thread = new Thread(task, "key-read-ahead");
    thread.setDaemon(true);
    thread.start();
  }

  /**
   * The keys of a range, or the first of them.
   *
   * @param revision the revision at which they were read
   * @param isWhole whether these are all keys of the range
   */
  private record Keys(long revision, List<VersionedKeyValue> inOrder, boolean isWhole) {}

  /** The prefetch of one range. */
  private static final class Reading {
    private final KeyBounds range;
    private final boolean wantsValues;
    private final CompletableFuture<SoftReference<@Nullable Keys>> keys = new CompletableFuture<>();
    private volatile boolean isReplaced;

    Reading(KeyBounds range, boolean wantsValues) {
      this.range = range;
      this.wantsValues = wantsValues;
    }
  }

  /** Begins to read a range, if there is a thread for it. Apply thread. */
  void begin(KeyBounds range, boolean wantsValues) {
    forget();
    Reading reading = new Reading(range, wantsValues);
    current = reading;
    try {
      threads.execute(() -> read(reading));
    } catch (OutOfMemoryError e) { // thrown if the system allows no more threads
      LOG.warn("cannot prefetch keys; they will be read when the entry is applied", e);
      current = null;
      reading.keys.complete(new SoftReference<>(null));
    }
  }

  /** Discards the prefetched keys. Apply thread. */
  public void forget() {
    Reading before = current;
    if (before != null) {
      before.isReplaced = true;
      current = null;
    }
  }

  /** Calls back once a range has been read, at once if it is not being read. Any thread. */
  public void whenRead(KeyBounds range, Runnable done) {
    Reading reading = current;
    if (reading == null || !reading.range.equals(range)) {
      done.run();
    } else {
      var unused = reading.keys.thenRun(done);
    }
  }

  private void read(Reading reading) {
    Keys keys = null;
    try (KeyReadTransaction view = readings.get()) {
      List<VersionedKeyValue> inOrder = new ArrayList<>();
      long[] left = {BYTES_MAX};
      Visitor<VersionedKeyValue> visitor =
          keyValue -> {
            inOrder.add(keyValue);
            left[0] -= AnswerBudget.sizeOf(keyValue);
            return left[0] >= 0 && !reading.isReplaced;
          };
      if (reading.wantsValues) {
        view.forEach(reading.range, view.revision(), visitor);
      } else {
        view.forEachWithoutValue(reading.range, view.revision(), visitor);
      }
      keys = new Keys(view.revision(), inOrder, left[0] >= 0 && !reading.isReplaced);
    } catch (RuntimeException e) {
      LOG.debug("cannot prefetch keys; they will be read when the entry is applied", e);
    } finally {
      reading.keys.complete(new SoftReference<>(keys));
    }
  }

  /**
   * Visits the prefetched keys of a range, with all later changes applied. Waits for a prefetch in
   * progress. Apply thread.
   *
   * @param rows the current keys, for reading the changes
   * @param ended ended leases whose deletions may be missing from the history of these rows
   * @return the range left to visit; null for none
   */
  @Nullable KeyBounds visit(
      KeyBounds range,
      boolean wantsValues,
      KeyView rows,
      EndedLeases ended,
      Visitor<VersionedKeyValue> visitor) {
    Reading reading = current;
    if (reading == null || !reading.range.equals(range) || (wantsValues && !reading.wantsValues)) {
      return range;
    }
    current = null;
    Keys keys = reading.keys.join().get();
    if (keys == null
        || keys.inOrder().isEmpty()
        || keys.revision() < rows.compactedRevision()
        || keys.revision() > rows.revision()
        || ended.hasLeasesAfter(keys.revision())) {
      return range;
    }
    KeyChanges since = changes(range, keys.revision(), rows);
    if (since == null) {
      return range;
    }
    ByteArray behind = keys.inOrder().get(keys.inOrder().size() - 1).key().successor();
    boolean[] isOver = {keys.isWhole()};
    since.forEach(
        keys.isWhole() ? range : new KeyBounds(range.first(), behind),
        rows.revision(),
        below -> visitAll(keys.inOrder(), below),
        keyValue -> {
          boolean goesOn = visitor.visit(keyValue);
          isOver[0] |= !goesOn;
          return goesOn;
        });
    return isOver[0] ? null : new KeyBounds(behind, range.end());
  }

  private static void visitAll(List<VersionedKeyValue> keys, Visitor<VersionedKeyValue> visitor) {
    for (VersionedKeyValue keyValue : keys) {
      if (!visitor.visit(keyValue)) {
        return;
      }
    }
  }

  /** Returns what changed in a range after a revision; null when it is too much. */
  private static @Nullable KeyChanges changes(KeyBounds range, long revision, KeyView rows) {
    KeyChanges changes = new KeyChanges();
    int[] seen = {0};
    rows.forEachEvent(
        revision + 1,
        rows.revision(),
        event -> {
          if (range.contains(event.key())) {
            changes.write(event.revision(), List.of(event));
          }
          return ++seen[0] <= CHANGES_MAX;
        });
    return seen[0] > CHANGES_MAX ? null : changes;
  }
}
