package io.leasehold.raft.storage;

import static io.leasehold.core.Polling.await;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.raft.EngineMetric;
import java.util.ArrayList;
import java.util.List;

/** Commits and reads state stores in tests. */
public final class Stores {
  public static final KeyBounds ALL = new KeyBounds(ByteArray.EMPTY, null);

  private Stores() {}

  /** Commits the pending changes as the next log entry. */
  public static void commit(RocksStateStore store) {
    store.commit(store.appliedIndex() + 1, 1);
  }

  /** Returns whether the rows of all revoked leases and deleted ranges are written. */
  public static boolean isCleanedUp(RocksStateStore store) {
    return store.metric(EngineMetric.ROCKSDB_UNSWEPT_LEASES) == 0;
  }

  public static void awaitCleanedUp(RocksStateStore store) {
    await().until(() -> isCleanedUp(store));
  }

  /** Returns the events of one revision. */
  public static List<KeyEvent> events(KeyView view, long revision) {
    List<KeyEvent> events = new ArrayList<>();
    view.forEachEvent(revision, revision, events::add);
    return events;
  }
}
