package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no two clients believe that they hold the same exclusive lock at once. This assumes
 * that each stops when its last acknowledged TTL elapses, counted on its own clock from sending
 * that renewal. Equal timestamps prove nothing.
 */
final class LockBelief implements Checker {

  /**
   * The interval from the lock response until the client no longer believes that it holds the lock.
   */
  private record Held(String lock, Op acquired, long fromNanos, long toNanos, Entry lastReason) {}

  @Override
  public Verdict check(Evidence evidence, RunParameters parameters) {
    Map<Long, List<Op>> releases = new HashMap<>();
    Map<Long, Long> lastOfProcess = new HashMap<>();
    for (Op op : evidence.trace().ops()) {
      lastOfProcess.merge(op.process(), op.returnedNanos(), Math::max);
      if (op.request() instanceof Request.Release release) {
        releases.computeIfAbsent(release.token(), token -> new ArrayList<>()).add(op);
      }
    }
    List<Held> all = new ArrayList<>();
    for (Op op : evidence.trace().ops()) {
      if (op.answer() instanceof Answer.Acquired acquired
          && !((Request.Acquire) op.request()).mode().isShared()) {
        // The first release that belongs to this lock's token ends the belief, regardless of its
        // outcome.
        Op release = release(op, releases.getOrDefault(acquired.token(), List.of()));
        all.add(
            parameters.belief() == Belief.UNTIL_RELEASE
                ? naive(op, release, lastOfProcess.getOrDefault(op.process(), 0L))
                : careful(op, release, evidence.leases(), parameters));
      }
    }
    if (all.isEmpty()) {
      return Verdict.notApplicable(Property.MUTUAL_EXCLUSION, "no client acquired a lock");
    }
    Findings findings = new Findings(Property.MUTUAL_EXCLUSION);
    findings.figure("holds", all.size());
    // A client whose response came too late never believes that it holds the lock.
    all.removeIf(held -> held.toNanos() < held.fromNanos());
    if (all.isEmpty()) {
      return findings.verdict();
    }
    all.sort(Comparator.comparing(Held::lock).thenComparingLong(Held::fromNanos));
    Held longest = all.get(0);
    for (Held next : all.subList(1, all.size())) {
      if (!next.lock().equals(longest.lock())) {
        longest = next;
        continue;
      }
      if (next.fromNanos() < longest.toNanos()) {
        findings.violated(
            String.format(
                Locale.ROOT,
                "two clients took themselves for the holder of %s for %.1f ms",
                next.lock(),
                (Math.min(longest.toNanos(), next.toNanos()) - next.fromNanos()) / 1e6),
            longest.acquired(),
            longest.lastReason(),
            next.acquired());
      }
      longest = next.toNanos() > longest.toNanos() ? next : longest;
    }
    return findings.verdict();
  }

  private static @Nullable Op release(Op acquired, List<Op> releases) {
    Op first = null;
    for (Op op : releases) {
      boolean later = op.invokedNanos() >= acquired.returnedNanos();
      boolean sameLock = ((Request.Release) op.request()).lock().equals(lock(acquired));
      if (later && sameLock && (first == null || op.invokedNanos() < first.invokedNanos())) {
        first = op;
      }
    }
    return first;
  }

  private static String lock(Op acquired) {
    return ((Request.Acquire) acquired.request()).lock();
  }

  private static Held naive(Op acquired, @Nullable Op release, long lastNanos) {
    long end = release == null ? lastNanos : release.invokedNanos();
    return new Held(lock(acquired), acquired, acquired.returnedNanos(), end, acquired);
  }

  /**
   * A renewal counts only if its response arrives while the client still believes that it holds the
   * lock.
   */
  private static Held careful(
      Op acquired, @Nullable Op release, LeaseLives leases, RunParameters parameters) {
    LeaseLife life = leases.get(((Request.Acquire) acquired.request()).leaseId());
    long end = Long.MIN_VALUE;
    Entry reason = acquired;
    List<LeaseLife.Promise> promises =
        life == null ? new ArrayList<>() : new ArrayList<>(life.promises());
    promises.sort(Comparator.comparingLong(promise -> promise.op().returnedNanos()));
    for (LeaseLife.Promise promise : promises) {
      boolean inTime = promise.op().returnedNanos() <= Math.max(end, acquired.returnedNanos());
      long until = promise.op().invokedNanos() + parameters.believedNanos(promise.ttlSeconds());
      if (inTime && until > end) {
        end = until;
        reason = promise.op();
      }
    }
    if (release != null) {
      end = Math.min(end, release.invokedNanos());
    }
    return new Held(lock(acquired), acquired, acquired.returnedNanos(), end, reason);
  }
}
