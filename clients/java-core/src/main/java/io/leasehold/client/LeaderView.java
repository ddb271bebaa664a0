package io.leasehold.client;

import io.leasehold.client.internal.cluster.ObservableKeys;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.util.Comparator;
import java.util.Optional;

/**
 * Tracks the leader of an election. Reads from memory, so it may be stale until a member reports a
 * change.
 */
public final class LeaderView implements AutoCloseable {
  private final Bytes name;
  private final LeaderListener listener;
  private final WatchedPrefix view;
  private Optional<Leader> told = Optional.empty();

  private LeaderView(ObservableKeys cluster, Bytes name, LeaderListener listener) {
    this.name = name;
    this.listener = listener;
    this.view =
        new WatchedPrefix(cluster, name.plus(Bytes.of("/")), this::changed, cluster.callbacks());
  }

  static LeaderView start(ObservableKeys cluster, String name, LeaderListener listener) {
    LeaderView view = new LeaderView(cluster, Bytes.of(name), listener);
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
            .flatMap(entry -> LockKey.of(name, entry).stream())
            .min(Comparator.comparingLong(key -> key.entry().createRevision()))
            .filter(key -> key.mode() == WaitQueue.Mode.EXCLUSIVE)
            .map(LockKey::entry)
            .map(entry -> new Leader(entry.value().text(), entry.createRevision()));
  }

  /** Stops watching for changes. */
  @Override
  public void close() {
    view.close();
  }
}
