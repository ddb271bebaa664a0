package io.leasehold.client.internal.lock;

import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LeaseState;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Delivers every stop of a held key to its guarded work, and decides whether work may begin a step
 * or commit. Any thread.
 */
public final class Stops {
  private final HeldKey held;
  private final Set<GuardedWork> works = ConcurrentHashMap.newKeySet();
  private final Queue<CompletableFuture<Void>> signals = new ConcurrentLinkedQueue<>();

  /** Counts how often the key was found at risk, so that a risk is remembered after a recovery. */
  private final AtomicLong risks = new AtomicLong();

  /** Why all work must stop although the key is still held; null if it need not. */
  private volatile @Nullable Stop requested;

  /** This key, and the keys that the same call has taken. A stop of any of them applies to all. */
  volatile Set<HeldKey> group;

  Stops(HeldKey held) {
    this.held = held;
    this.group = Set.of(held);
  }

  void add(GuardedWork work) {
    works.add(work);
  }

  void remove(GuardedWork work) {
    works.remove(work);
  }

  boolean hasPendingStage() {
    return works.stream().anyMatch(GuardedWork::isPendingStage);
  }

  /** Stops the current work and all later work. The key stays held. */
  public void request(Stop stop) {
    requested = stop;
    deliver(stop);
  }

  public Set<HeldKey> group() {
    return group;
  }

  @Nullable Stop requested() {
    return requested;
  }

  void deliver(Stop stop) {
    if (stop == Stop.RISK) {
      risks.incrementAndGet();
    }
    interrupt(stop);
    group.forEach(key -> key.stops().completeSignals());
  }

  /** Interrupts the current work, which may still use the key to clean up. */
  public void interrupt(Stop stop) {
    works.forEach(work -> work.stop(stop));
  }

  void completeSignals() {
    for (var signal = signals.poll(); signal != null; signal = signals.poll()) {
      signal.complete(null);
    }
  }

  /** Returns a direct future that completes when work must stop. */
  public CompletableFuture<Void> signal() {
    CompletableFuture<Void> signal = new CompletableFuture<>();
    signals.add(signal);
    if (group.stream().anyMatch(key -> key.state() != LeaseState.ALIVE)
        || requested != null
        || works.stream().anyMatch(GuardedWork::stopsItsHold)) {
      completeSignals();
    }
    return signal;
  }

  /** Returns a mark of the present, for {@link #requireCommittable}. */
  public long riskMark() {
    return risks.get();
  }

  /** Returns whether no stop has occurred since the key was acquired. */
  public boolean isUndisturbed() {
    return noteState() == LeaseState.ALIVE && requested == null && riskMark() == 0;
  }

  /** Reads the key's state, and counts it as a risk unless it is alive. */
  private LeaseState noteState() {
    LeaseState state = held.state();
    if (state == LeaseState.AT_RISK) {
      // After a pause, a renewal may arrive before the lease reports its risk.
      deliver(Stop.RISK);
    } else if (state == LeaseState.LOST) {
      risks.incrementAndGet();
    }
    return state;
  }

  /** Throws {@link LeaseLostException} if work must not begin another step. */
  public void requireSafe() {
    group.forEach(key -> key.stops().requireNoRiskSince(key.stops().riskMark()));
    if (requested != null) {
      throw held.notSafe("nothing must begin now");
    }
    works.forEach(GuardedWork::requireNoEnclosingStop);
  }

  /**
   * Throws if a transaction that began at a mark must roll back: after a risk, or within a run that
   * will not be recorded.
   */
  public void requireCommittable(long mark) {
    requireNoRiskSince(mark);
    works.forEach(GuardedWork::requireRecordable);
    WorkScope.works().forEach(GuardedWork::requireRecordable);
  }

  private void requireNoRiskSince(long mark) {
    boolean isAlive = noteState() == LeaseState.ALIVE;
    WorkScope.takeDueInterrupt();
    if (!isAlive) {
      throw held.notSafe("nothing must begin now");
    }
    if (mark < riskMark() || works.stream().anyMatch(GuardedWork::wasAtRisk)) {
      throw new LeaseLostException(
          "the lock was at risk, so its work must stop: " + held.key(), held.reason());
    }
  }
}
