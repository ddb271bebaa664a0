package io.leasehold.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.cluster.ObservableKeys;
import io.leasehold.client.internal.cluster.ObservedRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Keeps all keys of a prefix in memory and up to date. Any thread may read; changes are reported
 * after they become visible.
 */
final class WatchedPrefix implements ObservedRange.Listener, AutoCloseable {
  private final Runnable onChange;
  private final ObservedRange observed;

  @GuardedBy("this")
  private final Map<Bytes, KeyEntry> entries = new TreeMap<>();

  /** Reads the keys, which must succeed, and watches them. */
  WatchedPrefix(ObservableKeys cluster, Bytes prefix, Runnable onChange, Executor executor) {
    this.onChange = onChange;
    KeyRange range = KeyRange.prefix(prefix);
    long incarnation = cluster.incarnations().moves();
    Found found = cluster.keys().read(Read.of(range));
    replace(found);
    observed = new ObservedRange(cluster, range, this, executor);
    observed.watchAfter(incarnation, found.revision());
  }

  private synchronized void replace(Found all) {
    entries.clear();
    all.entries().forEach(entry -> entries.put(entry.key(), entry));
  }

  @Override
  public void reloaded(long incarnation, Found all) {
    replace(all);
    onChange.run();
  }

  @Override
  public void changed(long incarnation, List<KeyChange> changes) {
    synchronized (this) {
      for (KeyChange change : changes) {
        if (change.isDeletion()) {
          entries.remove(change.entry().key());
        } else {
          entries.put(change.entry().key(), change.entry());
        }
      }
    }
    onChange.run();
  }

  /** Returns a key as it was last known. */
  synchronized Optional<KeyEntry> get(Bytes key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns the keys as they were last known, in order. */
  synchronized List<KeyEntry> list() {
    return List.copyOf(entries.values());
  }

  @Override
  public void close() {
    observed.close();
  }
}
