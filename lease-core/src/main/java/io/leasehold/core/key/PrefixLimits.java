package io.leasehold.core.key;

import java.util.List;

/**
 * Limits the number of keys under given prefixes. Counts only when a transaction adds keys to one
 * of them. Immutable.
 *
 * @param limits in no particular order
 */
public record PrefixLimits(List<PrefixLimit> limits) {
  /** No limits. */
  public static final PrefixLimits NONE = new PrefixLimits(List.of());

  /** The greatest number of keys that one prefix may have. */
  public record PrefixLimit(ByteArray prefix, long most) {}

  public PrefixLimits {
    limits = List.copyOf(limits);
  }

  /** Returns whether these limits allow a transaction. */
  boolean admit(RangeView before, TxnChanges changes) {
    for (PrefixLimit limit : limits) {
      long[] added = {0};
      changes.forEachChange(
          (key, change) -> {
            if (key.startsWith(limit.prefix())) {
              added[0] += (change.now() == null ? 0 : 1) - (change.existed() ? 1 : 0);
            }
          });
      if (added[0] > 0
          && before.count(KeyBounds.prefix(limit.prefix()), before.revision()) + added[0]
              > limit.most()) {
        return false;
      }
    }
    return true;
  }
}
