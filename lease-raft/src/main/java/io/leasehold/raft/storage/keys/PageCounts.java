package io.leasehold.raft.storage.keys;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the key counts of paginated range requests, so that each page's count is derived from the
 * previous page's without rescanning the range. A range's count at a revision never changes. Any
 * thread.
 */
public final class PageCounts {
  /** The approximate number of concurrent listings that are cached. */
  static final int PAGES_MAX = 64;

  /** Bytes of the two keys of a range; one with longer keys is not cached. */
  static final int KEY_BYTES_MAX = 4096;

  /** The newest first. */
  @GuardedBy("this")
  private final Deque<Page> pages = new ArrayDeque<>();

  /**
   * A page of a listing.
   *
   * @param range from its first key to the end of the listing
   * @param count keys in that range
   */
  record Page(KeyBounds range, long revision, long count) {}

  /**
   * Returns the page that begins with the range or is the last before it, of a listing that ends
   * where the range does; null when there is none.
   */
  synchronized @Nullable Page upTo(KeyBounds range, long revision) {
    Page nearest = null;
    for (Page page : pages) {
      if (page.revision() == revision
          && Objects.equals(page.range().end(), range.end())
          && page.range().first().compareTo(range.first()) <= 0
          && (nearest == null || page.range().first().compareTo(nearest.range().first()) > 0)) {
        nearest = page;
      }
    }
    return nearest;
  }

  /**
   * Caches a page.
   *
   * @param before the page of the same listing that it was counted from, which is evicted
   */
  synchronized void add(Page page, @Nullable Page before) {
    ByteArray end = page.range().end();
    if (page.range().first().length() + (end == null ? 0 : end.length()) > KEY_BYTES_MAX) {
      return;
    }
    for (Iterator<Page> known = pages.iterator(); known.hasNext(); ) {
      Page next = known.next();
      if (next.equals(before) || next.equals(page)) {
        known.remove();
      }
    }
    pages.addFirst(page);
    if (pages.size() > PAGES_MAX) {
      pages.removeLast();
    }
  }

  public synchronized void clear() {
    pages.clear();
  }
}
