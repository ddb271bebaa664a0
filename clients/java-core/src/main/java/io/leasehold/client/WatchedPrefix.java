package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.PrefixSnapshot;
import io.leasehold.client.internal.cluster.ObservableKeys;
import io.leasehold.client.internal.cluster.ObservedRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Keeps all keys of a prefix in memory and up to date, each converted once. Any thread may read;
 * changes are reported after they become visible.
 */
final class WatchedPrefix<T> implements ObservedRange.Listener, AutoCloseable {
  private final Runnable onChange;
  private final ObservedRange observed;

  /** Only the calls of the listener replace it, and they run one at a time. */
  private volatile PrefixSnapshot<T> snapshot;

  /** Reads the keys, which must succeed, and watches them. */
  WatchedPrefix(
      ObservableKeys cluster,
      Bytes prefix,
      Function<KeyEntry, T> convert,
      Runnable onChange,
      Executor executor) {
    this.onChange = onChange;
    KeyRange range = KeyRange.prefix(prefix);
    long incarnation = cluster.incarnations().moves();
    Found found = cluster.keys().read(Read.of(range));
    snapshot = PrefixSnapshot.empty(convert).replacedBy(found.entries());
    observed = ObservedRange.onOwnStream(cluster, range, this, executor);
    observed.watchAfter(incarnation, found.revision());
  }

  @Override
  public void reloaded(long incarnation, Found all) {
    PrefixSnapshot<T> before = snapshot;
    snapshot = before.replacedBy(all.entries());
    onChange.run();
  }

  @Override
  public void changed(long incarnation, List<KeyChange> changes) {
    PrefixSnapshot<T> before = snapshot;
    snapshot = before.with(changes);
    onChange.run();
  }

  /** Returns the last known state of a key. */
  Optional<T> get(Bytes key) {
    return snapshot.get(key);
  }

  /** Returns the last known keys in order, as a read-only list that all callers share. */
  List<T> list() {
    return snapshot.values();
  }

  @Override
  public void close() {
    observed.close();
  }
}
