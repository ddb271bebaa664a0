package io.leasehold.client;

import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.WatchEvent.Changed;
import io.leasehold.client.WatchEvent.Compacted;
import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads all keys of a prefix once and keeps them up to date with a watch. Any thread may read;
 * changes are reported on a callback thread after they become visible.
 */
final class WatchedPrefix implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WatchedPrefix.class);

  private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

  private final ClientContext core;
  private final KeyRange range;
  private final Runnable changed;

  /** Never changed, only replaced. */
  private volatile NavigableMap<Bytes, KeyEntry> entries = new TreeMap<>();

  private boolean isClosed;

  /** Identifies the current watch; a closed one may still deliver events. */
  private int watchNumber;

  private @Nullable Watcher watcher;

  private WatchedPrefix(ClientContext core, Bytes prefix, Runnable changed) {
    this.core = core;
    this.range = KeyRange.prefix(prefix);
    this.changed = changed;
  }

  /** Reads the keys, which must succeed, and watches them. */
  static WatchedPrefix start(ClientContext core, Bytes prefix, Runnable changed) {
    WatchedPrefix view = new WatchedPrefix(core, prefix, changed);
    long history = core.histories().moves();
    view.follow(history, core.keys().read(Read.of(view.range)));
    return view;
  }

  /** Reports a change without holding the lock, for which {@link #close} would have to wait. */
  private void heard(int number, WatchEvent event) {
    if (isChangedBy(number, event)) {
      changed.run();
    }
  }

  private synchronized boolean isChangedBy(int number, WatchEvent event) {
    if (number != watchNumber) {
      return false;
    }
    if (event instanceof Changed news) {
      NavigableMap<Bytes, KeyEntry> after = new TreeMap<>(entries);
      for (KeyChange change : news.changes()) {
        if (change.isDeletion()) {
          after.remove(change.entry().key());
        } else {
          after.put(change.entry().key(), change.entry());
        }
      }
      entries = after;
      return true;
    }
    if (event instanceof Compacted) {
      // The new read supersedes further events of this watch.
      watchNumber++;
      if (watcher != null) {
        watcher.close();
      }
      readAnew();
    }
    return false;
  }

  private void readAnew() {
    if (isOver()) {
      return;
    }
    long history = core.histories().moves();
    var unused =
        core.keys()
            .readAsync(Read.of(range))
            .whenComplete(
                (found, failure) -> {
                  if (failure != null) {
                    LOG.debug("keys cannot be read again yet", failure);
                    var unusedRetry =
                        core.owner()
                            .executeAt(core.clock().nanoTime() + RETRY_NANOS, this::readAnew);
                  } else {
                    follow(history, found);
                    core.callbacks().execute(changed);
                  }
                });
  }

  private synchronized boolean isOver() {
    return isClosed;
  }

  private synchronized void follow(long history, Found found) {
    if (isClosed) {
      return;
    }
    NavigableMap<Bytes, KeyEntry> all = new TreeMap<>();
    found.entries().forEach(entry -> all.put(entry.key(), entry));
    entries = all;
    int number = ++watchNumber;
    watcher =
        core.watches()
            .watch(
                range,
                history,
                found.revision() + 1,
                event -> heard(number, event),
                core.callbacks());
  }

  /** Returns a key as it was last known. */
  Optional<KeyEntry> get(Bytes key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns the keys as they were last known, in order. */
  Collection<KeyEntry> list() {
    return new ArrayList<>(entries.values());
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    // Ignores events that are still being delivered.
    watchNumber++;
    if (watcher != null) {
      watcher.close();
    }
  }
}
