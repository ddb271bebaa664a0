package io.leasehold.client;

import io.leasehold.client.internal.cluster.ObservableKeys;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Caches the keys of a prefix in memory and keeps them up to date. Reads need no request, and
 * return the last known state while the cluster is unreachable. Thread-safe.
 */
public final class KeyCache implements AutoCloseable {
  private final KeyCacheListener listener;
  private final WatchedPrefix<KeyEntry> view;
  private @Nullable List<KeyEntry> told;

  private KeyCache(ObservableKeys cluster, Bytes prefix, KeyCacheListener listener) {
    this.listener = listener;
    this.view =
        new WatchedPrefix<>(cluster, prefix, entry -> entry, this::changed, cluster.callbacks());
  }

  static KeyCache start(ObservableKeys cluster, Bytes prefix, KeyCacheListener listener) {
    KeyCache cache = new KeyCache(cluster, prefix, listener);
    cluster.callbacks().execute(cache::changed);
    return cache;
  }

  private synchronized void changed() {
    if (view == null) {
      // A change during construction is handled when construction completes.
      return;
    }
    List<KeyEntry> now = entries();
    if (!now.equals(told)) {
      told = now;
      listener.on(now);
    }
  }

  /**
   * Returns the last known keys in order, as a read-only list that later changes leave as it is.
   */
  public List<KeyEntry> entries() {
    return view.list();
  }

  /** Returns the last known state of a key. */
  public Optional<KeyEntry> get(Bytes key) {
    return view.get(key);
  }

  /** Stops watching for changes. */
  @Override
  public void close() {
    view.close();
  }
}
