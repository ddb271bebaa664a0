package io.leasehold.core.state;

import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.LeaseTable;
import java.util.HashMap;
import java.util.Map;

/**
 * Interns lease holders, so that all leases of one client share one object for as long as it has
 * any. Apply thread.
 */
final class HolderInterner {
  private static final class Shared {
    private final Holder holder;
    private long leases;

    Shared(Holder holder) {
      this.holder = holder;
    }
  }

  private final Map<Holder, Shared> shared = new HashMap<>();
  private final LeaseTable table;

  /**
   * @param table counts the memory of the holders, and is cleared together with this
   */
  HolderInterner(LeaseTable table) {
    this.table = table;
  }

  void clear() {
    shared.clear();
  }

  /** Returns the shared instance of a holder, and increments its lease count. */
  Holder add(Holder holder) {
    Shared known = shared.computeIfAbsent(holder, Shared::new);
    if (known.leases++ == 0) {
      table.holderAdded(holder);
    }
    return known.holder;
  }

  /** Decrements the lease count of a holder. */
  void remove(Holder holder) {
    Shared known = shared.get(holder);
    if (known != null && --known.leases == 0) {
      shared.remove(holder);
      table.holderRemoved(holder);
    }
  }
}
