package io.leasehold.server.lock;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.HotQueues;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeyQueue;
import io.leasehold.core.key.LockKey;
import io.leasehold.core.key.QueueRule;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tells the clients of this member when their keys hold a lock, and when they are gone.
 *
 * <p>A lock passes on with the entry that deletes the holder's key. Once it is committed, the apply
 * thread looks at the oldest waiter of each queue that has lost a key, in memory, and at the next
 * only if that one is admitted. It sees the state after whole entries, and checks the waiter's own
 * key there.
 *
 * <p>Any thread, unless a method says otherwise.
 */
public final class LockClaims implements KeyListener {
  private static final Comparator<Claim> OLDEST_FIRST =
      Comparator.<Claim>comparingLong(claim -> claim.token).thenComparingLong(claim -> claim.order);

  private static final Comparator<Claim> BEST_FIRST =
      Comparator.comparingInt(Claim::duePriority).reversed().thenComparing(OLDEST_FIRST);

  private final HotQueues queues;
  private final BiPredicate<QueueRule, Long> admits;
  private final BiPredicate<ByteArray, Long> wasReleased;
  private final ToLongFunction<VersionedKeyValue> attemptOf;

  /** The first of each key's claims. */
  @GuardedBy("this")
  private final Map<ByteArray, Claim> byKey = new HashMap<>();

  @GuardedBy("this")
  private final Map<QueueRule, Waiters> byRule = new HashMap<>();

  @GuardedBy("this")
  private long added;

  private final AtomicInteger claims = new AtomicInteger();
  private final ClaimMemory memory = new ClaimMemory(MemoryPlan.CURRENT.lockBytes());

  /** The waiters whose queues have lost a key. Apply thread. */
  private final Set<Waiters> changed = new LinkedHashSet<>();

  /**
   * @param admits whether the key with a token holds its lock
   * @param wasReleased whether a release has deleted the key with a token
   * @param attemptOf the latest attempt that has touched a key
   */
  public LockClaims(
      HotQueues queues,
      BiPredicate<QueueRule, Long> admits,
      BiPredicate<ByteArray, Long> wasReleased,
      ToLongFunction<VersionedKeyValue> attemptOf) {
    this.attemptOf = attemptOf;
    this.queues = queues;
    this.admits = admits;
    this.wasReleased = wasReleased;
  }

  /** Holds the claims that wait by one rule, and observes their queue. */
  final class Waiters implements Runnable {
    private final QueueRule rule;
    private final TreeSet<Claim> claims = new TreeSet<>(OLDEST_FIRST);
    private final Set<Claim> withPriority = new LinkedHashSet<>();
    private @Nullable KeyQueue queue;

    private Waiters(QueueRule rule) {
      this.rule = rule;
    }

    @Override
    public void run() {
      changed.add(this);
    }

    private void observe() {
      if (queue == null || queue.isDropped()) {
        forget();
        queue = queues.toObserve(rule);
        queue.observe(this);
      }
    }

    private void forget() {
      if (queue != null) {
        queue.forget(this);
        queue = null;
      }
    }
  }

  /**
   * Adds a claim that waits until its key holds the lock; returns false if it is decided at once.
   * Apply thread.
   */
  synchronized boolean await(Claim claim, QueueRule rule) {
    VersionedKeyValue own = queues.find(claim.key, claim.token);
    if (own == null) {
      claim.gone(wasReleased.test(claim.key, claim.token));
      return false;
    } else if (admits.test(rule, claim.token)) {
      admit(claim, own);
      return false;
    }
    for (Claim other : claimsOf(claim.key)) {
      if (other.attempt() != 0 && other.attempt() <= claim.attempt() && remove(other)) {
        other.superseded();
      }
    }
    Waiters waiters = byRule.computeIfAbsent(rule, Waiters::new);
    link(claim, own.leaseId());
    claim.waiters = waiters;
    waiters.claims.add(claim);
    if (claim.hasPriority()) {
      waiters.withPriority.add(claim);
    }
    waiters.observe();
    tellOfKeyInDoubt(claim, rule);
    return true;
  }

  private void tellOfKeyInDoubt(Claim claim, QueueRule rule) {
    ByteArray older = queues.olderInDoubt(rule, claim.token);
    if (older != null) {
      claim.behindKeyInDoubt(older);
    }
  }

  /**
   * Adds a claim on a key that holds its lock, unless the key is gone already. Apply thread.
   *
   * @param grant runs after the claim is added, and before the key is reported as gone
   */
  synchronized void hold(Claim claim, Runnable grant) {
    VersionedKeyValue own = queues.find(claim.key, claim.token);
    if (own == null) {
      grant.run();
      claim.gone(wasReleased.test(claim.key, claim.token));
    } else {
      claim.key = own.key();
      link(claim, own.leaseId());
      grant.run();
    }
  }

  /**
   * Adds a claim on a key that the caller reads next, and then passes to {@link #confirm}. Returns
   * false if there are too many.
   */
  synchronized boolean follow(Claim claim) {
    boolean hasRoom = memory.mayFollow();
    if (hasRoom) {
      link(claim, 0);
    }
    return hasRoom;
  }

  /**
   * Completes {@link #follow} with a linearizable read of the key.
   *
   * @param followed runs if the key exists and has not been reported as gone since
   */
  synchronized void confirm(Claim claim, @Nullable VersionedKeyValue read, Runnable followed) {
    if (read == null || read.createRevision() != claim.token) {
      if (remove(claim)) {
        claim.gone(false);
      }
    } else if (claim.order != 0) {
      claim.leaseId = claim.leaseId == 0 ? read.leaseId() : claim.leaseId;
      followed.run();
    }
  }

  @GuardedBy("this")
  private void link(Claim claim, long leaseId) {
    claim.leaseId = leaseId;
    claim.order = ++added;
    claims.incrementAndGet();
    memory.take(claim.heapBytes());
    claim.nextOfKey = byKey.put(claim.key, claim);
  }

  /** Removes a claim; returns false if it has been decided or removed already. */
  @SuppressWarnings("ReferenceEquality")
  @CanIgnoreReturnValue
  synchronized boolean remove(Claim claim) {
    if (claim.order == 0) {
      return false;
    }
    Claim next = claim.nextOfKey;
    Claim before = byKey.get(claim.key);
    if (before == claim) {
      byKey.compute(claim.key, (key, first) -> next);
    }
    for (; before != null && before != claim; before = before.nextOfKey) {
      if (before.nextOfKey == claim) {
        before.nextOfKey = next;
        break;
      }
    }
    Waiters waiters = claim.waiters;
    if (waiters != null) {
      waiters.withPriority.remove(claim);
    }
    if (waiters != null && waiters.claims.remove(claim) && waiters.claims.isEmpty()) {
      waiters.forget();
      byRule.remove(waiters.rule);
    }
    claim.order = 0;
    claims.decrementAndGet();
    memory.release(claim.heapBytes());
    return true;
  }

  @GuardedBy("this")
  private List<Claim> claimsOf(ByteArray key) {
    Claim first = byKey.get(key);
    if (first == null) {
      return List.of();
    }
    List<Claim> claims = new ArrayList<>(1);
    for (Claim claim = first; claim != null; claim = claim.nextOfKey) {
      claims.add(claim);
    }
    return claims;
  }

  /** Passes a request to hand over to the claims on its key. */
  synchronized void ask(ByteArray key, HandOverRecord request) {
    for (Claim claim : claimsOf(key)) {
      if (claim.token == request.token()) {
        claim.asked(request);
      }
    }
  }

  /** Runs an action before a claim is decided, or not at all. */
  synchronized void ifOpen(Claim claim, Runnable action) {
    if (contains(claim)) {
      action.run();
    }
  }

  synchronized boolean contains(Claim claim) {
    return claim.order != 0;
  }

  /** Takes no lock, so it does not wait for the apply thread. */
  public boolean hasClaims() {
    return claims.get() > 0;
  }

  public ClaimMemory memory() {
    return memory;
  }

  /** Returns how many keys have claims. */
  public synchronized int size() {
    return byKey.size();
  }

  @Override
  public synchronized void changed(long revision, List<KeyEvent> events) {
    for (int i = 0; i < events.size() && !byKey.isEmpty(); i++) {
      VersionedKeyValue now = events.get(i) instanceof KeyEvent.Put put ? put.keyValue() : null;
      for (Claim claim : claimsOf(events.get(i).key())) {
        if (now != null && now.createRevision() == claim.token && !hasLeftItsQueue(claim, now)) {
          claim.leaseId = now.leaseId();
        } else if (revision > claim.token) {
          end(claim);
        }
      }
    }
    decideChanged();
  }

  /** A key that has become an ordinary one keeps nobody waiting, so it holds nothing. */
  private static boolean hasLeftItsQueue(Claim claim, VersionedKeyValue now) {
    return now.leaseId() != claim.leaseId
        && LockKey.of(claim.key, claim.leaseId, ByteArray.EMPTY, false) != null
        && LockKey.of(now) == null;
  }

  @Override
  public synchronized void deletedAttached(long revision, long leaseId) {
    checkAgain(claim -> claim.leaseId == leaseId || claim.leaseId == 0);
  }

  @Override
  public synchronized void reset(long revision) {
    checkAgain(claim -> true);
  }

  @Override
  public synchronized void admissionChanged() {
    decideChanged();
  }

  @Override
  public void compacted(long revision) {}

  @GuardedBy("this")
  private void checkAgain(Predicate<Claim> mayBeGone) {
    List<Claim> checked = new ArrayList<>();
    for (Claim first : byKey.values()) {
      for (Claim claim = first; claim != null; claim = claim.nextOfKey) {
        // A followed key may be newer than this member's state.
        if (mayBeGone.test(claim) && claim.token <= queues.revision()) {
          checked.add(claim);
        }
      }
    }
    for (Claim claim : checked) {
      VersionedKeyValue own = queues.find(claim.key, claim.token);
      if (own == null) {
        end(claim);
      } else {
        claim.leaseId = own.leaseId();
      }
    }
    decideChanged();
  }

  /**
   * The time limit of a later attempt may delete the key at any moment, so only that attempt gets
   * the lock.
   */
  private void admit(Claim claim, VersionedKeyValue own) {
    if (claim.attempt() != 0 && attemptOf.applyAsLong(own) > claim.attempt()) {
      claim.superseded();
    } else {
      claim.admitted(own, queues.revision());
    }
  }

  private void end(Claim claim) {
    if (remove(claim)) {
      claim.gone(wasReleased.test(claim.key, claim.token));
    }
  }

  private void decideChanged() {
    while (!changed.isEmpty()) {
      Waiters waiters = changed.iterator().next();
      changed.remove(waiters);
      decide(waiters);
    }
  }

  private void decide(Waiters waiters) {
    if (!waiters.claims.isEmpty()) {
      waiters.observe();
    }
    while (!waiters.claims.isEmpty() && admits.test(waiters.rule, waiters.claims.first().token)) {
      Claim first = waiters.claims.first();
      VersionedKeyValue own = queues.find(first.key, first.token);
      if (own == null) {
        end(first);
      } else if (remove(first)) {
        admit(first, own);
      }
    }
    if (!waiters.claims.isEmpty() && queues.olderInDoubt(waiters.rule, Long.MAX_VALUE) != null) {
      List.copyOf(waiters.claims).forEach(claim -> tellOfKeyInDoubt(claim, waiters.rule));
    }
    if (!waiters.withPriority.isEmpty()) {
      Collections.min(waiters.withPriority, BEST_FIRST).queueChanged();
    }
  }
}
