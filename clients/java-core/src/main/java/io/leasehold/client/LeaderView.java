package io.leasehold.client;

import io.leasehold.client.internal.cluster.ObservableKeys;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.Comparator;
import java.util.Optional;

/**
 * Tracks the leader of an election. Reads from memory, so it may be stale until a member reports a
 * change.
 */
public final class LeaderView implements AutoCloseable {
  private final Bytes prefix;
  private final LeaderListener listener;
  private final WatchedPrefix view;
  private Optional<Leader> told = Optional.empty();

  private LeaderView(ObservableKeys cluster, Bytes prefix, LeaderListener listener) {
    this.prefix = prefix;
    this.listener = listener;
    this.view = new WatchedPrefix(cluster, prefix, this::changed, cluster.callbacks());
  }

  static LeaderView start(ObservableKeys cluster, String name, LeaderListener listener) {
    LeaderView view = new LeaderView(cluster, Bytes.of(name).plus(Bytes.of("/")), listener);
    cluster.callbacks().execute(view::changed);
    return view;
  }

  private synchronized void changed() {
    Optional<Leader> now = leader();
    if (!now.equals(told)) {
      told = now;
      listener.on(now);
    }
  }

  /** Returns the last known leader. */
  public Optional<Leader> leader() {
    return view == null
        ? Optional.empty()
        : view.list().stream()
            .filter(entry -> WaitQueue.isDirectlyUnder(prefix, entry.key()))
            .min(Comparator.comparingLong(KeyEntry::createRevision))
            .map(entry -> new Leader(entry.value().text(), entry.createRevision()));
  }

  /** Stops watching for changes. */
  @Override
  public void close() {
    view.close();
  }
}
