package io.leasehold.core.key;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Answers a query in the order of keys part by part, so that its memory does not depend on the
 * answer. One thread at a time.
 */
public final class RangeCursor {
  private final RangeView view;
  private final RangeQuery query;
  private final long revision;

  /** Null after the last part. */
  private @Nullable KeyBounds rest;

  private long visited;
  private long kept;
  private long room;
  private boolean hasMore;

  /**
   * Takes a query that has passed {@link RangeQueries#refusal}, and a view that does not change.
   */
  public RangeCursor(RangeView view, RangeQuery query) {
    this.view = view;
    this.query = query;
    this.revision = query.revision() <= 0 ? view.revision() : query.revision();
    this.rest = query.range();
  }

  public boolean hasNext() {
    return rest != null;
  }

  /**
   * Reads keys until they have so many bytes. Only the last part has the count, and says whether
   * the limit has cut the answer.
   */
  public TxnOpResult.Range next(long bytes) {
    KeyBounds range = Objects.requireNonNull(rest);
    rest = null;
    room = bytes;
    List<VersionedKeyValue> part = new ArrayList<>();
    if (!query.countOnly()) {
      RangeQueries.visit(view, range, revision, !query.keysOnly(), one -> take(one, part));
    }
    if (hasNext()) {
      return new TxnOpResult.Range(part, 0, false);
    }
    boolean isCounted = query.range().isEmpty() || !(hasMore || query.countOnly());
    return new TxnOpResult.Range(
        part, isCounted ? visited : view.count(query.range(), revision), hasMore);
  }

  private boolean take(VersionedKeyValue one, List<VersionedKeyValue> part) {
    visited++;
    if (RangeQueries.passes(query, one)) {
      hasMore = kept++ == RangeQueries.limit(query);
      if (hasMore) {
        return false;
      }
      part.add(RangeQueries.asked(query, one));
    }
    room -= AnswerBudget.sizeOf(one);
    if (room <= 0) {
      rest = new KeyBounds(one.key().successor(), query.range().end());
    }
    return room > 0;
  }
}
