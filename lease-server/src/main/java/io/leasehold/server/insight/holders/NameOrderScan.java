package io.leasehold.server.insight.holders;

import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first names after a given one, at a cost that depends on the page and not on the number
 * of all names. One thread.
 *
 * <p>Reads the keys in order from that name. If mostly keys without a lease lie there, reading all
 * attachment records is cheaper. The two scans therefore take turns, with a growing budget of rows.
 */
final class NameOrderScan {
  private static final int BUDGET_GROWTH = 4;

  /** Maximum names that are kept at once, of which the filter may accept few. */
  private static final int BATCH_MAX = 10_000;

  private final KeyReadTransaction view;
  private final CurrentKeys present;
  private final ListingFilter filter;
  private final ByteArray after;
  private final int names;
  private final TreeMap<ByteArray, Map<GroupId, NameGroup>> page = new TreeMap<>();

  /** Rows that the current scan may still spend. */
  private long budget;

  /** Where the scan of keys continues after skipping some; null at its end. */
  private @Nullable ByteArray next;

  private NameOrderScan(
      KeyReadTransaction view,
      CurrentKeys present,
      ListingFilter filter,
      ByteArray after,
      int names) {
    this.view = view;
    this.present = present;
    this.filter = filter;
    this.after = after;
    this.names = names;
  }

  /**
   * Returns the groups of the first names that a filter accepts, in order; of at most {@code names}
   * names.
   */
  static List<NameGroup> groups(
      KeyReadTransaction view,
      CurrentKeys present,
      ListingFilter filter,
      ByteArray after,
      int names) {
    List<NameGroup> found = new ArrayList<>();
    int accepted = 0;
    ByteArray last = after;
    for (int batch = names; ; batch = Math.min(batch * BUDGET_GROWTH, BATCH_MAX)) {
      SortedMap<ByteArray, Map<GroupId, NameGroup>> page =
          new NameOrderScan(view, present, filter, last, batch).run();
      for (Map<GroupId, NameGroup> ofName : page.values()) {
        List<NameGroup> wanted =
            ofName.values().stream().filter(group -> filter.accepts(group.tally())).toList();
        if (found.addAll(wanted) && ++accepted == names) {
          return found;
        }
      }
      if (page.size() < batch) {
        return found;
      }
      last = page.lastKey();
    }
  }

  private SortedMap<ByteArray, Map<GroupId, NameGroup>> run() {
    long rows = names;
    while (!scanKeys(rows) && !scanAttachments(rows)) {
      rows *= BUDGET_GROWTH;
    }
    return page;
  }

  /**
   * Returns whether the page was found within the budget, which only keys without a lease spend.
   */
  private boolean scanKeys(long rows) {
    page.clear();
    budget = rows;
    // A key never sorts before its name.
    ByteArray from = after.successor();
    while (from != null) {
      next = null;
      view.forEachWithoutValue(new KeyBounds(from, null), view.revision(), this::visit);
      from = next;
    }
    return budget >= 0;
  }

  private boolean visit(VersionedKeyValue keyValue) {
    ByteArray key = keyValue.key();
    ByteArray relevant = page.size() < names ? key : firstRelevant(key, page.lastKey());
    if (relevant == null || !relevant.equals(key)) {
      next = relevant;
      return false;
    }
    long leaseId = keyValue.leaseId();
    if (leaseId == 0) {
      return --budget >= 0;
    }
    KeyRole role = KeyRole.ofRecordIfCertain(leaseId, Attachment.of(key));
    if (role == null || (isOnPage(role.name()) && filter.mayAccept(role))) {
      add(leaseId, view.attachment(leaseId, key));
    }
    return true;
  }

  /**
   * Returns the first key from the given one on that can belong to a name on the page; null if
   * there is none.
   *
   * <p>Keys after the last name can only belong to its prefixes, as {@code a/1} does after {@code
   * a-b}. Each prefix is on one page, so no range is read again and again.
   */
  private @Nullable ByteArray firstRelevant(ByteArray key, ByteArray last) {
    if (key.compareTo(last) <= 0) {
      return key;
    }
    ByteArray first = null;
    // Shorter prefixes of the last name were on earlier pages.
    int longest = commonLength(key, last);
    for (int length = commonLength(after, last) + 1; length <= longest; length++) {
      int separator = Byte.toUnsignedInt(key.array()[length]);
      if (separator == '/') {
        return key;
      }
      if (separator < '/') {
        first = CurrentKeys.below(ByteArray.wrap(Arrays.copyOf(key.array(), length))).first();
      }
    }
    return first;
  }

  /** Returns the length of the common prefix of two different keys. */
  private static int commonLength(ByteArray one, ByteArray other) {
    return Arrays.mismatch(one.array(), other.array());
  }

  /** Returns whether all attachment records were read within the budget. */
  private boolean scanAttachments(long rows) {
    page.clear();
    budget = rows;
    view.forEachAttachment(
        (leaseId, attachment) -> {
          add(leaseId, attachment);
          return --budget >= 0;
        });
    return budget >= 0;
  }

  private boolean isOnPage(ByteArray name) {
    return name.compareTo(after) > 0
        && (page.size() < names || name.compareTo(page.lastKey()) <= 0);
  }

  private void add(long leaseId, Attachment attachment) {
    LeasedKey leased = present.recorded(view, leaseId, attachment);
    KeyRole role = leased.role();
    if (isOnPage(role.name()) && filter.accepts(leased)) {
      page.computeIfAbsent(role.name(), any -> new TreeMap<>())
          .computeIfAbsent(role.group(), NameGroup::new)
          .add(leased);
      if (page.size() > names) {
        page.pollLastEntry();
      }
    }
  }
}
