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
  private final LeaderListener listener;
  private final WatchedPrefix<Optional<LockKey>> view;
  private volatile Optional<Leader> leader = Optional.empty();
  private Optional<Leader> told = Optional.empty();

  private LeaderView(ObservableKeys cluster, Bytes name, LeaderListener listener) {
    this.listener = listener;
    this.view =
        new WatchedPrefix<>(
            cluster,
            name.plus(Bytes.of("/")),
            entry -> LockKey.of(name, entry),
            this::changed,
            cluster.callbacks());
  }

  static LeaderView start(ObservableKeys cluster, String name, LeaderListener listener) {
    LeaderView view = new LeaderView(cluster, Bytes.of(name), listener);
    view.findLeader();
    cluster.callbacks().execute(view::changed);
    return view;
  }

  private synchronized void changed() {
    if (view == null) {
      // A change during construction is handled when construction completes.
      return;
    }
    findLeader();
    if (!leader.equals(told)) {
      told = leader;
      listener.on(told);
    }
  }

  private synchronized void findLeader() {
    leader =
        view.list().stream()
            .flatMap(Optional::stream)
            .min(Comparator.comparingLong(key -> key.entry().createRevision()))
            .filter(key -> key.mode() == WaitQueue.Mode.EXCLUSIVE)
            .map(LockKey::entry)
            .map(entry -> new Leader(entry.value().text(), entry.createRevision()));
  }

  /** Returns the last known leader. */
  public Optional<Leader> leader() {
    return leader;
  }

  /** Stops watching for changes. */
  @Override
  public void close() {
    view.close();
  }
}
