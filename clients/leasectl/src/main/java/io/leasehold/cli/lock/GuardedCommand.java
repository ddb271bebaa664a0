package io.leasehold.cli.lock;

import io.leasehold.cli.lock.Signals.Signal;
import io.leasehold.cli.time.Clocks;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a command and ensures that it does not outlive its lock. A separate shell, the guard, holds
 * the command's deadline, and each renewal extends it. The command therefore ends in time even if
 * this process is paused or dead.
 *
 * <p>The creating thread waits; any thread may call {@link #pass}.
 */
public final class GuardedCommand {
  /**
   * Describes how the command ended.
   *
   * @param code the command's exit code; 128 plus the signal number if a signal ended it
   * @param wasEnded whether it was terminated, or was due to be, because its lock was at risk
   */
  public record Ending(int code, boolean wasEnded) {}

  /** A message to the guard that took longer may set too late a deadline, and is resent. */
  private static final Duration STALE = Duration.ofMillis(50);

  /** The guard rounds both the delay and its clock down to hundredths of a second. */
  private static final Duration GUARD_EARLY_MAX = Duration.ofMillis(20);

  /**
   * HUP, INT, QUIT, KILL and TERM, which a terminal or an operator may send to the command alone.
   */
  private static final Set<Integer> CODES_OF_STOP_SIGNALS = Set.of(129, 130, 131, 137, 143);

  /** The guard has this long to end the command after an early loss, such as a revoke. */
  private static final Duration GUARD_LATE_MAX = Duration.ofMillis(500);

  private static final int KILLED = 137;

  private static final Duration CHECK_MOST = Duration.ofMillis(250);
  private static final int CHECKS_PER_TTL = 40;

  private final LockValidity hold;
  private final GraceRule rule;
  private final Duration checkEvery;
  private final Clocks clocks;
  private final Guard guard;
  private final Consumer<String> notes;
  private final Set<Signal> passed = ConcurrentHashMap.newKeySet();

  /** The time of TERM that the guard has. */
  private long termNanos;

  /** When this process kills the command itself, because the lock has ended. */
  private long expiryNanos;

  private boolean wasEnded;

  private GuardedCommand(
      LockValidity hold, Duration ttl, Clocks clocks, Guard guard, Consumer<String> notes) {
    this.hold = hold;
    this.rule = GraceRule.of(ttl);
    Duration share = ttl.dividedBy(CHECKS_PER_TTL);
    this.checkEvery = share.compareTo(CHECK_MOST) < 0 ? share : CHECK_MOST;
    this.clocks = clocks;
    this.guard = guard;
    this.notes = notes;
  }

  /**
   * Starts a command that inherits the caller's variables and descriptors.
   *
   * @param environment additional environment variables
   * @param notes takes lines for the user
   * @throws IOException if there is no shell, or no directory for temporary files
   */
  public static GuardedCommand start(
      List<String> words,
      Map<String, String> environment,
      LockValidity hold,
      Duration ttl,
      Clocks clocks,
      Consumer<String> notes)
      throws IOException, InterruptedException {
    GuardedCommand started =
        new GuardedCommand(hold, ttl, clocks, Guard.start(words, environment, notes), notes);
    started.renew();
    return started;
  }

  /** Sends the command's remaining time to the guard. */
  private void renew() {
    long begunNanos;
    do {
      begunNanos = clocks.nanoTime();
      Duration remaining = hold.remaining();
      Duration untilTerm = rule.untilTerm(remaining);
      termNanos = begunNanos + untilTerm.toNanos();
      long endNanos = begunNanos + remaining.toNanos();
      expiryNanos =
          wasEnded ? Math.min(expiryNanos, endNanos + GUARD_LATE_MAX.toNanos()) : endNanos;
      guard.endAfter(untilTerm, rule.fromTermToKill(remaining));
      // If this process was paused in between, it sent a stale value.
    } while (clocks.nanoTime() - begunNanos > STALE.toNanos());
  }

  /**
   * Waits until the command and all processes that it has started have exited.
   *
   * @param leavesRest whether to leave those processes running if the command exits by itself
   */
  public Ending await(boolean leavesRest) throws IOException, InterruptedException {
    CountDownLatch exited = new CountDownLatch(1);
    var unused = guard.exit().whenComplete((code, failure) -> exited.countDown());
    while (!exited.await(untilCheckNanos(), TimeUnit.NANOSECONDS)) {
      updateGuard();
      if (clocks.nanoTime() - expiryNanos >= 0) {
        // The guard is late. bash, for one, retries a failed fork for 15 s.
        guard.killDirectly();
      }
    }
    wasEnded |= isTermDue();
    int code = guard.exit().join();
    boolean wasKilled = CODES_OF_STOP_SIGNALS.contains(code);
    if (!wasKilled && !leavesRest && !awaitRestUntilStop() && code == 0) {
      // The command's exit code does not cover the jobs that a signal ends.
      code = passed.stream().mapToInt(Signal::exitCode).max().orElse(code);
    }
    if (wasKilled || wasStopped()) {
      endRest();
    }
    if (!guard.close() && code == KILLED) {
      notes.accept(
          "Warning: the command was killed because its guard failed, as at a limit of processes");
    }
    return new Ending(code, wasEnded);
  }

  private long untilCheckNanos() {
    long leftNanos = expiryNanos - clocks.nanoTime();
    return leftNanos > 0 ? Math.min(leftNanos, checkEvery.toNanos()) : checkEvery.toNanos();
  }

  private boolean wasStopped() {
    return wasEnded || wasSignalled();
  }

  /**
   * Waits for the command's background jobs, which are part of its work. Returns false if a stop
   * has ended that wait.
   */
  private boolean awaitRestUntilStop() throws IOException, InterruptedException {
    String left = wasStopped() ? "" : guard.processes();
    if (left.isEmpty()) {
      return true;
    }
    notes.accept(
        "Note: the command has exited. Keeping the lock until its remaining processes have ended,"
            + " which --release-at-exit would not do: "
            + left);
    do {
      clocks.pause(checkEvery);
      updateGuard();
    } while (!wasStopped() && !guard.processes().isEmpty());
    // The guard may have ended them during the last look.
    wasEnded |= isTermDue();
    return !wasStopped();
  }

  private boolean isTermDue() {
    return clocks.nanoTime() + GUARD_EARLY_MAX.toNanos() - termNanos >= 0;
  }

  private void endRest() throws IOException, InterruptedException {
    long overdueNanos = clocks.nanoTime() + rule.termAt().toNanos();
    boolean isOverdue = false;
    for (String left = guard.processes(); !left.isEmpty(); left = guard.processes()) {
      if (!isOverdue && !wasEnded && clocks.nanoTime() - overdueNanos >= 0) {
        isOverdue = true;
        notes.accept(
            "Note: keeping the lock until these processes of the command have ended: " + left);
        // A script's background processes ignore INT, and those under nohup HUP.
        if (!passed.contains(Signal.TERM)) {
          pass(Signal.TERM);
        }
      }
      clocks.pause(checkEvery);
      updateGuard();
    }
  }

  /** Once termination has begun, a renewal does not cancel it. */
  private void updateGuard() {
    long now = clocks.nanoTime();
    Duration remaining = hold.remaining();
    wasEnded |= now - termNanos >= 0;
    long laterNanos = now + rule.untilTerm(remaining).toNanos() - termNanos;
    if (wasEnded) {
      if (remaining.isZero()) {
        guard.kill();
      }
    } else if (laterNanos > 0 && laterNanos >= checkEvery.toNanos()) {
      renew();
    } else if (laterNanos < -checkEvery.toNanos()) {
      // It is lost before its time.
      wasEnded = true;
      renew();
    }
  }

  /** Forwards a signal to the command's processes, unless their terminal has done so. */
  public void pass(Signal signal) {
    passed.add(signal);
    guard.send(signal);
  }

  /** Returns whether a signal was forwarded. */
  public boolean wasSignalled() {
    return !passed.isEmpty();
  }

  /** Reports how long a command's lock remains valid. Any thread; polled repeatedly. */
  public interface LockValidity {
    /**
     * Returns how long the lock is guaranteed to be held if no renewal succeeds; zero if it is
     * lost.
     */
    Duration remaining();
  }
}
