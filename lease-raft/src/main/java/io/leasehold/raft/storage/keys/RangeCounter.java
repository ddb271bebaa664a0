package io.leasehold.raft.storage.keys;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.raft.storage.keys.KeyCounter.Counted;
import io.leasehold.raft.storage.keys.KeyIntervals.Whole;
import io.leasehold.raft.storage.keys.PageCounts.Page;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a range at a revision, for the count in a range response, while reading only a
 * few of them. The rest of the count comes from the intervals of {@link KeyCounter}, or from the
 * previous page.
 *
 * <p>Every method gives the exact count. The intervals are from another revision, usually a
 * slightly older one; the changes in between are read from history. Used by one thread.
 */
final class RangeCounter {
  /** Changes between two revisions that may be scanned regardless of the number of keys. */
  private static final int CHANGES_MIN = 4 * KeyCounter.CHANGES_BETWEEN_COPIES;

  /** The maximum number of changes scanned, even with very many keys. */
  private static final int CHANGES_MAX = 65_536;

  /** The estimated cost of scanning one change, in keys counted. */
  private static final int KEYS_FOR_A_CHANGE = 16;

  /**
   * The maximum number of keys counted between two pages. It exceeds a page, for clients that use
   * all members.
   */
  private static final long KEYS_BETWEEN_PAGES_MAX = 16_384;

  private static final long UNKNOWN = -1;

  private final KeyView view;
  private final @Nullable Counted counted;
  private final PageCounts pages;

  /**
   * @param view the keys as of one moment
   * @param counted the counts at a revision no later than the view's newest; null when nothing is
   *     counted
   */
  RangeCounter(KeyView view, @Nullable Counted counted, PageCounts pages) {
    this.view = view;
    this.counted = counted;
    this.pages = pages;
  }

  long count(KeyBounds range, long revision) {
    if (range.isEmpty()) {
      return 0;
    }
    Counted usable = usable();
    if (usable == null || range.isSingle()) {
      return view.count(range, revision);
    }
    KeyIntervals intervals = usable.intervals();
    Page before = pages.upTo(range, revision);
    if (before != null && !isNear(before, intervals, range)) {
      before = null;
    }
    long count = before == null ? fromIntervals(usable, range, revision) : fromPage(before, range);
    if (count == UNKNOWN) {
      count = view.count(range, revision);
    }
    if (count >= intervals.intervalKeys()) {
      pages.add(new Page(range, revision, count), before);
    }
    return count;
  }

  /** Returns the counts if the history since their revision is still available. */
  private @Nullable Counted usable() {
    return counted != null
            && counted.revision() >= view.compactedRevision()
            && counted.revision() <= view.revision()
        ? counted
        : null;
  }

  /** Returns whether few keys are between the beginnings of a page and a range. */
  private static boolean isNear(Page page, KeyIntervals intervals, KeyBounds range) {
    Whole roughly = intervals.within(new KeyBounds(page.range().first(), range.first()));
    return intervals.covers(range.first())
        && (roughly == null || roughly.keys() <= KEYS_BETWEEN_PAGES_MAX);
  }

  /** Subtracts the keys between the start of the page and the start of the range. */
  private long fromPage(Page page, KeyBounds range) {
    KeyBounds passed = new KeyBounds(page.range().first(), range.first());
    return page.count() - countOutside(passed, page.revision());
  }

  private long fromIntervals(Counted from, KeyBounds range, long revision) {
    Whole whole = from.intervals().within(range);
    if (whole == null) {
      return UNKNOWN;
    }
    Map<ByteArray, Change> changes = changes(whole, from.revision(), revision);
    if (changes == null) {
      return UNKNOWN;
    }
    long count = whole.keys();
    boolean isForward = from.revision() < revision;
    for (Change change : changes.values()) {
      int difference = (change.existsAfter ? 1 : 0) - (change.existedBefore ? 1 : 0);
      count += isForward ? difference : -difference;
    }
    ByteArray end = whole.range().end();
    return countOutside(new KeyBounds(range.first(), whole.range().first()), revision)
        + count
        + (end == null ? 0 : countOutside(new KeyBounds(end, range.end()), revision));
  }

  private long countOutside(KeyBounds range, long revision) {
    return range.isEmpty() ? 0 : view.count(range, revision);
  }

  /** Whether a key existed at each of two revisions. */
  private static final class Change {
    private final boolean existedBefore;
    private boolean existsAfter;

    Change(boolean existedBefore) {
      this.existedBefore = existedBefore;
    }
  }

  /** Returns what changed between two revisions; null when it is quicker to count all keys. */
  private @Nullable Map<ByteArray, Change> changes(Whole whole, long one, long other) {
    long changesMax =
        Math.min(CHANGES_MAX, Math.max(CHANGES_MIN, whole.keys() / KEYS_FOR_A_CHANGE));
    long first = Math.min(one, other);
    Map<ByteArray, Change> changes = new HashMap<>();
    int[] seen = {0};
    if (one == other) {
      return changes;
    }
    view.forEachEvent(
        first + 1,
        Math.max(one, other),
        event -> {
          if (whole.range().contains(event.key())) {
            Change change =
                changes.computeIfAbsent(event.key(), key -> new Change(existed(event, first)));
            change.existsAfter = event instanceof KeyEvent.Put;
          }
          return ++seen[0] <= changesMax;
        });
    return seen[0] > changesMax ? null : changes;
  }

  /** Returns whether a key existed at a revision; its first change after that usually shows it. */
  private boolean existed(KeyEvent change, long revision) {
    return !(change instanceof KeyEvent.Put put && put.keyValue().isCreation())
        || view.getWithoutValue(change.key(), revision) != null;
  }
}
