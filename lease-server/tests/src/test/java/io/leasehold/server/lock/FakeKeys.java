package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyListener;
import io.leasehold.core.key.KeySpace;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOutcome;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Fakes an in-memory key space that queues requests and watch events until {@link #run}.
 * Transactions can be delayed, as they are without a leader, and overtaken meanwhile. Test thread
 * only.
 */
public final class FakeKeys implements KeyAccess, KeyListener {
  private final MemoryKeyStore store = new MemoryKeyStore();
  private final Set<Long> leases = new HashSet<>();
  private final KeySpace space = new KeySpace(store, leases::contains, this);
  private final LockClaims claims =
      new LockClaims(
          space.queues(),
          space.queues()::admits,
          (key, token) -> false,
          own -> space.attachmentOf(own).attempt());
  private final ArrayDeque<Runnable> queue = new ArrayDeque<>();
  private final List<Runnable> parked = new ArrayList<>();
  private final List<Watch> watches = new ArrayList<>();
  private boolean isParking;
  private @Nullable Status refusal;
  private long granted = 1000;

  public void lease(long leaseId) {
    leases.add(leaseId);
  }

  /** Ends a lease with its keys. */
  void end(long leaseId) {
    leases.remove(leaseId);
    space.leaseEnded(leaseId);
  }

  void put(String key, String value, long leaseId) {
    space.transact(
        Transaction.of(
            new TxnOp.Put(
                ByteArray.utf8(key), ByteArray.utf8(value), leaseId, false, false, false)));
  }

  public void delete(String key) {
    space.transact(
        Transaction.of(new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8(key)), false)));
  }

  void compact() {
    space.compact(store.revision());
  }

  public KeyView view() {
    return store;
  }

  @Nullable VersionedKeyValue get(String key) {
    return store.get(ByteArray.utf8(key), store.revision());
  }

  /** Grants a lease, and returns a waiter for the lock named "lock". */
  LockWaiter waiter(long leaseId, String value) {
    lease(leaseId);
    return new LockWaiter(
        this,
        ByteArray.utf8("lock"),
        leaseId,
        ByteArray.utf8(value),
        Status.UNKNOWN.withDescription("mutex: session is expired"));
  }

  /** Sets whether new transactions wait until released. */
  void parks(boolean isParking) {
    this.isParking = isParking;
  }

  /** Releases all delayed transactions. */
  void unpark() {
    queue.addAll(parked);
    parked.clear();
  }

  /** Releases an arbitrary delayed transaction. */
  void unparkOne(Random random) {
    if (!parked.isEmpty()) {
      queue.add(parked.remove(random.nextInt(parked.size())));
    }
  }

  /** From now on no watch is begun. */
  void refuseWatches(Status why) {
    refusal = why;
  }

  /** Returns how many watches are open: not closed, that is, though they may have ended. */
  int watches() {
    return watches.size();
  }

  /** Answers what waits, and what comes of that, until nothing waits. */
  public void run() {
    for (Runnable next = queue.poll(); next != null; next = queue.poll()) {
      next.run();
    }
  }

  /** As {@link #runOne}, if anything waits. */
  void tryRunOne() {
    Runnable next = queue.poll();
    if (next != null) {
      next.run();
    }
  }

  /** Answers the request or event that has waited longest. */
  public void runOne() {
    queue.remove().run();
  }

  @Override
  public CompletableFuture<Outcome.Transacted> transact(
      Transaction txn, Consumer<Outcome.Transacted> applied) {
    CompletableFuture<Outcome.Transacted> answer = new CompletableFuture<>();
    Runnable transaction =
        () -> {
          if (space.transact(txn) instanceof TxnOutcome.Ran ran) {
            Outcome.Transacted outcome = new Outcome.Transacted(store.revision(), ran.result());
            applied.accept(outcome);
            answer.complete(outcome);
          } else {
            answer.completeExceptionally(
                Status.NOT_FOUND
                    .withDescription("etcdserver: requested lease not found")
                    .asRuntimeException());
          }
        };
    if (isParking) {
      parked.add(transaction);
    } else {
      queue.add(transaction);
    }
    return answer;
  }

  @Override
  public LockClaims claims() {
    return claims;
  }

  @Override
  public @Nullable Status readRefusal(KeyBounds range) {
    return refusal;
  }

  @Override
  public <T> CompletableFuture<T> read(Function<KeyView, T> reading) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    queue.add(() -> answer.complete(reading.apply(store)));
    return answer;
  }

  @Override
  public CompletableFuture<Long> grant(long ttlSeconds) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    queue.add(
        () -> {
          lease(++granted);
          answer.complete(granted);
        });
    return answer;
  }

  @Override
  public Watching watch(List<KeyBounds> ranges, long firstRevision, Watcher watcher) {
    List<Watch> begun = new ArrayList<>();
    for (KeyBounds range : ranges) {
      Watch watch = new Watch(range, firstRevision, watcher);
      begun.add(watch);
      queue.add(watch::begin);
    }
    watches.addAll(begun);
    return () -> begun.forEach(Watch::close);
  }

  /** Of one range. */
  private final class Watch {
    private final KeyBounds range;
    private final Watcher watcher;
    private long nextRevision;
    private boolean begun;
    private boolean over;

    Watch(KeyBounds range, long firstRevision, Watcher watcher) {
      this.range = range;
      this.nextRevision = firstRevision;
      this.watcher = watcher;
    }

    void begin() {
      if (over) {
        return;
      }
      Status why = refusal;
      if (why == null && nextRevision < store.compactedRevision()) {
        why = Status.OUT_OF_RANGE.withDescription("compacted");
      }
      if (why != null) {
        over = true;
        watcher.ended(why);
        return;
      }
      begun = true;
      for (long revision = nextRevision; revision <= store.revision(); revision++) {
        List<KeyEvent> events = new ArrayList<>();
        store.forEachEvent(revision, revision, events::add);
        publish(revision, events);
      }
    }

    void publish(long revision, List<KeyEvent> events) {
      List<KeyEvent> matching =
          events.stream().filter(event -> range.contains(event.key())).toList();
      if (begun && !over && revision >= nextRevision && !matching.isEmpty()) {
        watcher.changed(revision, matching);
      }
      nextRevision = Math.max(nextRevision, revision + 1);
    }

    void close() {
      over = true;
      watches.remove(this);
    }
  }

  @Override
  public void changed(long revision, List<KeyEvent> events) {
    if (claims.size() > 0) {
      queue.add(() -> claims.changed(revision, events));
    }
    for (Watch watch : List.copyOf(watches)) {
      if (watch.begun) {
        queue.add(() -> watch.publish(revision, events));
      }
    }
  }

  @Override
  public void deletedAttached(long revision, long leaseId) {
    throw new IllegalStateException("lease " + leaseId + " has more keys than tests have");
  }

  @Override
  public void compacted(long revision) {}
}
