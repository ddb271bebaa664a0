package io.leasehold.core.lessor;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.time.NanoClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Holds what the parts of one lessor share: its term, its dependencies, its inbox, and callbacks
 * that wait for the end of a lease.
 *
 * <p>Other threads reach the owner thread through the inbox alone.
 */
final class LessorContext {
  final long term;
  final LessorConfig config;
  final LeaseTable leases;
  final InheritedLeases inherited;
  final NanoClock clock;
  final CommandLog log;
  final LessorObserver observer;
  private final Runnable wakeUp;
  private final ConcurrentLinkedQueue<Runnable> inbox = new ConcurrentLinkedQueue<>();
  private final ArrayDeque<Runnable> postponed = new ArrayDeque<>();

  /** Callbacks that wait until the log has decided whether a lease ends, by lease. */
  private final Map<Long, List<Runnable>> waiters = new HashMap<>();

  private volatile boolean demoted;

  LessorContext(
      long term,
      LessorConfig config,
      LeaseTable leases,
      NanoClock clock,
      CommandLog log,
      LessorObserver observer,
      Runnable wakeUp) {
    this.term = term;
    this.config = config;
    this.leases = leases;
    this.inherited = new InheritedLeases(leases, this::isDemoted);
    this.clock = clock;
    this.log = log;
    this.observer = observer;
    this.wakeUp = wakeUp;
  }

  /** Returns the live lease with this ID, with a deadline of this term. Any thread. */
  @Nullable Lease lease(long leaseId) {
    return inherited.find(leaseId);
  }

  boolean isDemoted() {
    return demoted;
  }

  void demote() {
    demoted = true;
    wakeUp.run();
  }

  /**
   * Hands a message to the owner thread, or runs {@code otherwise} when that thread has finished.
   */
  void post(Runnable message, Runnable otherwise) {
    if (demoted) {
      otherwise.run();
      return;
    }
    inbox.add(message);
    if (demoted && inbox.remove(message)) {
      // The owner's last tick may already be over; if it was not, it has taken the message.
      otherwise.run();
      return;
    }
    wakeUp.run();
  }

  /** Passes a proposal result to the owner thread. It is not needed after demotion. */
  void postAnswer(Runnable message) {
    inbox.add(message);
    wakeUp.run();
  }

  /** Leaves a message for the next tick, whenever that is. */
  void postForNextTick(Runnable message) {
    inbox.add(message);
  }

  void wakeUp() {
    wakeUp.run();
  }

  boolean hasMessages() {
    return !inbox.isEmpty();
  }

  /** Postpones a message to the next tick. Owner thread only. */
  void postpone(Runnable message) {
    postponed.add(message);
  }

  boolean hasPostponed() {
    return !postponed.isEmpty();
  }

  /** Owner thread only. */
  void runMessages() {
    for (int i = postponed.size(); i > 0; i--) {
      postponed.remove().run();
    }
    for (Runnable message = inbox.poll(); message != null; message = inbox.poll()) {
      message.run();
    }
  }

  /**
   * Calls back once, when a lease that is marked as ending has ended or has lost the mark, or at
   * demotion. Owner thread only, as the methods below.
   */
  void awaitEnd(long leaseId, Runnable waiter) {
    waiters.computeIfAbsent(leaseId, id -> new ArrayList<>(1)).add(waiter);
  }

  /** Runs the callbacks that wait for this lease. */
  void notifyWaiters(long leaseId) {
    if (waiters.isEmpty()) {
      return;
    }
    List<Runnable> notified = waiters.remove(leaseId);
    if (notified != null) {
      notified.forEach(Runnable::run);
    }
  }

  /** Runs the callbacks that wait for any lease. */
  void notifyAllWaiters() {
    List<List<Runnable>> all = new ArrayList<>(waiters.values());
    waiters.clear();
    all.forEach(notified -> notified.forEach(Runnable::run));
  }

  /** Returns for how many leases callbacks wait. */
  int awaitedLeases() {
    return waiters.size();
  }
}
