package io.leasehold.client;

import io.leasehold.client.internal.ClientContext;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the restores of a {@link SimulatedCluster}, and reports them to its client. */
final class SimulatedHistories implements ClientContext.Histories {
  private final AtomicLong moves = new AtomicLong();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  void count() {
    moves.incrementAndGet();
  }

  void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  @Override
  public long moves() {
    return moves.get();
  }

  @Override
  public void addListener(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(Runnable listener) {
    listeners.remove(listener);
  }
}
