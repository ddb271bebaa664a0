package io.leasehold.client;

import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.internal.ClientContext;
import io.leasehold.client.internal.LockService;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Namespace;
import io.leasehold.client.internal.OpenSessions;
import io.leasehold.client.internal.RevokedLeases;
import io.leasehold.client.internal.grpc.LockExchange;
import io.leasehold.client.internal.keepalive.DeadlineRule;
import io.leasehold.client.internal.keepalive.KeepAliveEngine;
import io.leasehold.client.internal.keepalive.KeptLeases;
import io.leasehold.client.internal.keepalive.RenewalCounters;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.client.internal.time.TimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Simulates a cluster and the client services that recipes use, in memory and on virtual time, with
 * faults injected at chosen requests. The client's owner and callback threads are real; their
 * timers and all leases advance when a test advances time. Uses the production keepalive engine.
 */
final class SimulatedCluster implements ClientContext, AutoCloseable {
  /** The kinds of requests into which faults can be injected. */
  enum Kind {
    GRANT,
    REVOKE,
    READ,
    COMMIT
  }

  /** The ways in which a cluster decides locks. */
  enum Way {
    SERVICE,
    RECIPE
  }

  /** For how long a client asks a silent cluster. */
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration REAL_WAIT_MAX = Duration.ofSeconds(20);
  private static final long POLL_MILLIS = 5;

  private record Task(long atNanos, long order, Runnable run) {}

  static final class ServerLease {
    final long ttlSeconds;
    long heldUntilNanos;

    ServerLease(long ttlSeconds) {
      this.ttlSeconds = ttlSeconds;
    }
  }

  private final ExecutorService ownerThread = Executors.newSingleThreadExecutor(daemon("owner"));
  private final ExecutorService callbackThread =
      Executors.newSingleThreadExecutor(daemon("callback"));
  private final ExecutorService networkThread =
      Executors.newSingleThreadExecutor(daemon("network"));
  private final AtomicLong submitted = new AtomicLong();
  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(
          Comparator.comparingLong((Task task) -> task.atNanos).thenComparingLong(Task::order));
  private volatile long nowNanos = 1_000_000;
  private long order;

  private final SimulatedKeySpace keySpace = new SimulatedKeySpace();
  private final SimulatedWatches watches = new SimulatedWatches(this, keySpace);
  private final Map<Long, ServerLease> serverLeases = new HashMap<>();
  private final Map<Kind, List<Runnable>> before = new EnumMap<>(Kind.class);
  private final Map<Kind, List<Runnable>> after = new EnumMap<>(Kind.class);
  private final Map<Kind, Integer> lostAnswers = new EnumMap<>(Kind.class);
  private final Map<Kind, Integer> refusals = new EnumMap<>(Kind.class);
  private final Map<Kind, Integer> asked = new EnumMap<>(Kind.class);
  private final List<Runnable> unanswered = new ArrayList<>();
  private long lastLease = 0x100;
  private boolean isSilent;
  private final OpenSessions sessions = new OpenSessions();
  private final RevokedLeases revokedLeases = new RevokedLeases(this);
  private final Map<String, ClientContext> others = new ConcurrentHashMap<>();
  private volatile Executor leaseEvents = callbacks();
  private volatile boolean isClientClosing;
  private volatile boolean isClientClosed;

  private final DeadlineRule rule = new DeadlineRule(0.01);
  private final KeptLeases kept;
  private final KeepAliveEngine engine;
  private final SimulatedOwner owner = new SimulatedOwner();
  private final SimulatedHistories histories = new SimulatedHistories();

  private final SimulatedLocks lockService = new SimulatedLocks(this, keySpace);
  private final LockTimes lockTimes = new LockTimes();
  private final LockExchange locks;

  SimulatedCluster() {
    this(Way.SERVICE);
  }

  SimulatedCluster(Way way) {
    lockService.offer(way == Way.SERVICE);
    locks =
        new LockExchange(
            lockService,
            owner,
            clock(),
            histories,
            new Namespace(Bytes.empty()),
            rule,
            new AtomicLong(0x10000)::incrementAndGet);
    kept =
        new KeptLeases(
            clock(),
            rule,
            callbacks(),
            lease -> owner().execute(() -> engine().keep(lease)),
            lease -> owner().execute(() -> engine().drop(lease)),
            lease -> owner().execute(() -> engine().replan(lease)));
    engine =
        new KeepAliveEngine(
            clock(),
            () -> 0.5,
            rule,
            new Renewals(),
            nanos -> alarm(nanos),
            kept,
            new RenewalCounters());
    histories.addListener(engine::historyChanged);
    histories.addListener(revokedLeases::historyChanged);
  }

  private static java.util.concurrent.ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, "simulated-" + name);
      thread.setDaemon(true);
      return thread;
    };
  }

  private KeepAliveEngine engine() {
    return engine;
  }

  private long alarmNumber;

  private synchronized void alarm(long nanos) {
    long number = ++alarmNumber;
    at(
        nanos,
        () ->
            owner()
                .execute(
                    () -> {
                      if (isLatestAlarm(number)) {
                        engine.wake();
                      }
                    }));
  }

  private synchronized boolean isLatestAlarm(long number) {
    return number == alarmNumber;
  }

  private synchronized void at(long nanos, Runnable run) {
    tasks.add(new Task(nanos, order++, run));
  }

  // Controls for tests.

  /** Advances virtual time, and runs all tasks that become due. */
  void pass(Duration time) {
    long end = nowNanos + time.toNanos();
    settle();
    while (true) {
      Task task;
      synchronized (this) {
        task = tasks.peek();
        if (task == null || task.atNanos > end) {
          nowNanos = end;
          notifyAll();
          break;
        }
        Task unused = tasks.remove();
        nowNanos = Math.max(nowNanos, task.atNanos);
      }
      task.run.run();
      settle();
    }
    settle();
  }

  /** Simulates a pause of the client: time advances and leases expire, but no task runs. */
  void pause(Duration time) {
    synchronized (this) {
      nowNanos += time.toNanos();
      for (Long id : List.copyOf(serverLeases.keySet())) {
        expire(id);
      }
    }
  }

  /** Waits until the threads of the client have nothing to do. */
  void settle() {
    awaitIdle(List.of(networkThread, ownerThread, callbackThread));
  }

  /** Lets the lock requests that the client has made arrive, unless the caller would block them. */
  private void awaitLockRequests() {
    if (!Thread.holdsLock(this)) {
      awaitIdle(List.of(networkThread));
    }
  }

  private void awaitIdle(List<ExecutorService> threads) {
    long count;
    do {
      count = submitted.get();
      for (ExecutorService one : threads) {
        try {
          Object unused = one.submit(() -> true).get(REAL_WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
          throw new AssertionError("a thread of the client does not become idle", e);
        }
      }
    } while (count != submitted.get());
  }

  /** Waits, in real time, for what other threads do. */
  void awaitThat(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + REAL_WAIT_MAX.toNanos();
    synchronized (this) {
      while (!condition.getAsBoolean()) {
        if (System.nanoTime() - deadline >= 0) {
          throw new AssertionError("not in time: " + what);
        }
        try {
          wait(POLL_MILLIS);
        } catch (InterruptedException e) {
          throw new AssertionError("interrupted while waiting until " + what, e);
        }
      }
    }
  }

  /** Runs an action before the next request of a kind takes effect. */
  synchronized void before(Kind kind, Runnable action) {
    before.computeIfAbsent(kind, any -> new ArrayList<>()).add(action);
  }

  /** Runs an action when the next request of a kind has taken effect, before it is answered. */
  synchronized void after(Kind kind, Runnable action) {
    after.computeIfAbsent(kind, any -> new ArrayList<>()).add(action);
  }

  /** Lets the next request of a kind take effect, and its answer be lost. */
  synchronized void loseAnswer(Kind kind) {
    lostAnswers.merge(kind, 1, Integer::sum);
  }

  /** Refuses the next request of a kind whose answer is not to be lost. */
  synchronized void refuse(Kind kind) {
    refusals.merge(kind, 1, Integer::sum);
  }

  /** Delivers lease events on the given executor instead of the callback thread. */
  void tellOfLeasesOn(Executor executor) {
    leaseEvents = executor;
  }

  /** Answers nothing from now on, and renews nothing. */
  synchronized void fallSilent() {
    isSilent = true;
  }

  /** Answers again, including the pending requests that have not timed out. */
  void speak() {
    List<Runnable> late;
    synchronized (this) {
      isSilent = false;
      late = List.copyOf(unanswered);
      unanswered.clear();
    }
    late.forEach(Runnable::run);
  }

  int asked(Kind kind) {
    awaitLockRequests();
    synchronized (this) {
      return asked.getOrDefault(kind, 0);
    }
  }

  synchronized Optional<KeyEntry> entry(String key) {
    return keySpace.entry(Bytes.of(key));
  }

  /** The keys under a prefix, the oldest first. */
  List<KeyEntry> queue(String prefix) {
    awaitLockRequests();
    return select(Read.of(KeyRange.prefix(Bytes.of(prefix))).order(Order.OLDEST_FIRST)).entries();
  }

  boolean hasLease(long id) {
    awaitLockRequests();
    synchronized (this) {
      return serverLeases.containsKey(id);
    }
  }

  SimulatedLocks lockService() {
    return lockService;
  }

  /** Returns whether a waiter observes a key that is ahead of it, in either way. */
  synchronized boolean hasWaiterBehind(Bytes key) {
    return watches.isWatched(key) || lockService.hasWaiterBehind(key);
  }

  /** Returns the number of waiters, provided that no holder has begun to watch its key. */
  synchronized int waiterCount() {
    return watches.count() + lockService.waiterCount();
  }

  synchronized void publish() {
    watches.publish();
    if (!watches.isSuspended()) {
      lockService.publish();
    }
    notifyAll();
  }

  /** Whether a watched key or prefix begins with the given text. */
  synchronized boolean isWatched(Bytes from) {
    return watches.isWatched(from);
  }

  synchronized int watchCount() {
    return watches.count();
  }

  /** Postpones the expiry of all leases, unknown to the client. */
  synchronized void extendLeases(Duration time) {
    serverLeases.values().forEach(lease -> lease.heldUntilNanos += time.toNanos());
  }

  /** Ends a lease, as another client would. */
  void endLease(long id) {
    synchronized (this) {
      if (serverLeases.remove(id) != null) {
        dropKeysOf(id);
      }
    }
  }

  /** Puts a key, as another client would. */
  synchronized void put(String key, String value) {
    keySpace.put(Bytes.of(key), Bytes.of(value));
    publish();
  }

  /** Deletes a key, as another client would. */
  synchronized void delete(String key) {
    keySpace.delete(Bytes.of(key));
    publish();
  }

  /** Holds the keys and leases at one moment. */
  record Backup(List<KeyEntry> keys, Map<Long, ServerLease> leases) {
    static final Backup EMPTY = new Backup(List.of(), Map.of());
  }

  /** Adds a key with its old revisions, unnoticed by the client. */
  synchronized void bringBack(KeyEntry entry) {
    List<KeyEntry> all = new ArrayList<>(keySpace.all());
    all.add(entry);
    keySpace.replace(all, keySpace.revision());
  }

  synchronized Backup backup() {
    return new Backup(keySpace.all(), Map.copyOf(serverLeases));
  }

  /** Starts a new history from a backup, at a revision, and moves the client to it. */
  void restore(Backup backup, long revision) {
    CompletableFuture.runAsync(
            () -> {
              synchronized (this) {
                keySpace.replace(backup.keys, revision);
                serverLeases.clear();
                serverLeases.putAll(backup.leases);
                histories.count();
                lockService.restored();
              }
              histories.notifyListeners();
              synchronized (this) {
                publish();
              }
            },
            owner)
        .join();
  }

  /** Suspends the delivery of watch events, and of grants and losses. */
  synchronized void holdWatches() {
    watches.suspend();
  }

  /** Compacts all history away. */
  synchronized void compact() {
    keySpace.compact();
  }

  /** Delivers the missed watch events that are still in the history. */
  synchronized void releaseWatches() {
    watches.resume();
    publish();
  }

  /** Does the first step of closing the client: from then on leases can be revoked alone. */
  void beginToCloseClient() {
    isClientClosing = true;
    var unused = sessions.endAll();
  }

  /** Closes the client, as a user would while other threads wait. */
  void closeClient() {
    beginToCloseClient();
    isClientClosed = true;
    watches.closeAll();
    locks.close();
    owner().execute(engine::close);
    settle();
    owner.isClosed = true;
  }

  @Override
  public void close() {
    ownerThread.shutdownNow();
    callbackThread.shutdownNow();
    networkThread.shutdownNow();
  }

  // The client's view.

  /** The owner's thread, with timers of virtual time. */
  private final class SimulatedOwner implements Owner {
    volatile boolean isClosed;

    @Override
    public void execute(Runnable task) {
      if (!isClosed) {
        long unused = submitted.incrementAndGet();
        ownerThread.execute(task);
      }
    }

    @Override
    public Future<?> executeAt(long nanos, Runnable task) {
      CompletableFuture<Void> handle = new CompletableFuture<>();
      at(
          nanos,
          () ->
              execute(
                  () -> {
                    if (!handle.isDone()) {
                      task.run();
                    }
                  }));
      return handle;
    }
  }

  @Override
  public MonotonicClock clock() {
    return () -> nowNanos;
  }

  @Override
  public Owner owner() {
    return owner;
  }

  @Override
  public Executor callbacks() {
    return task -> {
      long unused = submitted.incrementAndGet();
      callbackThread.execute(task);
    };
  }

  @Override
  public Executor leaseEvents() {
    return leaseEvents;
  }

  @Override
  public String name() {
    return "simulated";
  }

  @Override
  public TimeOfDay wallClock() {
    return () -> Instant.ofEpochSecond(0, nowNanos);
  }

  @Override
  public OpenSessions sessions() {
    return sessions;
  }

  @Override
  public boolean isClosed() {
    return isClientClosing;
  }

  /** Routes the keys under a prefix to another cluster. */
  void split(String prefix, ClientContext other) {
    others.put(prefix, other);
  }

  @Override
  public ClientContext at(Bytes key) {
    for (Map.Entry<String, ClientContext> other : others.entrySet()) {
      if (key.startsWith(Bytes.of(other.getKey()))) {
        return other.getValue();
      }
    }
    return this;
  }

  @Override
  public Executor waiting() {
    return task -> {
      Thread thread = daemon("waiting").newThread(task);
      thread.start();
    };
  }

  @Override
  public KeptLeases kept() {
    return kept;
  }

  @Override
  public LockService locks() {
    return locks;
  }

  @Override
  public LockTimes lockTimes() {
    return lockTimes;
  }

  void runOnNetworkThread(Runnable task) {
    long unused = submitted.incrementAndGet();
    networkThread.execute(task);
  }

  /** Executes a request at once, unless a fault is injected into it. */
  <A> CompletableFuture<A> ask(Kind kind, Supplier<A> effect) {
    return ask(kind, kind == Kind.REVOKE, effect);
  }

  <A> CompletableFuture<A> ask(Kind kind, boolean isPartOfClose, Supplier<A> effect) {
    runNext(before, kind);
    CompletableFuture<A> result = new CompletableFuture<>();
    boolean isLost;
    synchronized (this) {
      asked.merge(kind, 1, Integer::sum);
      notifyAll();
      if (isClientClosed || (isClientClosing && !isPartOfClose)) {
        boolean unused =
            result.completeExceptionally(new UnavailableException("the client is closed", null));
        return result;
      }
      if (isSilent) {
        unanswered.add(() -> answer(result, effect, false));
        at(nowNanos + REQUEST_TIMEOUT.toNanos(), () -> fail(kind, result));
        return result;
      }
      isLost = lostAnswers.getOrDefault(kind, 0) > 0;
      if (isLost) {
        lostAnswers.merge(kind, -1, Integer::sum);
      } else if (refusals.getOrDefault(kind, 0) > 0) {
        refusals.merge(kind, -1, Integer::sum);
        boolean unused =
            result.completeExceptionally(
                new RefusedException("RESOURCE_EXHAUSTED", "no space for it", null));
        return result;
      }
    }
    CompletableFuture<A> effected = new CompletableFuture<>();
    answer(effected, effect, isLost);
    runNext(after, kind);
    return effected;
  }

  private void runNext(Map<Kind, List<Runnable>> actions, Kind kind) {
    Runnable action;
    synchronized (this) {
      List<Runnable> all = actions.getOrDefault(kind, List.of());
      if (all.isEmpty()) {
        return;
      }
      action = all.remove(0);
    }
    action.run();
  }

  private <A> void answer(CompletableFuture<A> result, Supplier<A> effect, boolean isLost) {
    if (result.isDone()) {
      return;
    }
    A answer;
    try {
      synchronized (this) {
        answer = effect.get();
        publish();
        notifyAll();
      }
    } catch (LeaseholdException e) {
      boolean unused = result.completeExceptionally(e);
      return;
    }
    boolean unused =
        isLost
            ? result.completeExceptionally(new OutcomeUnknownException("lost", null))
            : result.complete(answer);
  }

  private static void fail(Kind kind, CompletableFuture<?> result) {
    boolean unused =
        result.completeExceptionally(
            kind == Kind.READ
                ? new UnavailableException("silent", null)
                : new OutcomeUnknownException("silent", null));
  }

  <A> CompletableFuture<A> later(CompletableFuture<A> future) {
    CompletableFuture<A> handed = new CompletableFuture<>();
    var unused =
        future.whenCompleteAsync(
            (answer, failure) -> {
              boolean unusedEnd =
                  failure == null ? handed.complete(answer) : handed.completeExceptionally(failure);
            },
            callbacks());
    return handed;
  }

  // Leases.

  GrantedLease grantNow(Duration ttl) {
    return grantNow(++lastLease, ttl);
  }

  GrantedLease grantNow(long id, Duration ttl) {
    ServerLease lease = new ServerLease(ttl.toSeconds());
    lease.heldUntilNanos = nowNanos + ttl.toNanos();
    serverLeases.put(id, lease);
    at(lease.heldUntilNanos, () -> expire(id));
    return new GrantedLease(id, ttl, nowNanos + rule.validNanos(ttl.toNanos()));
  }

  private synchronized void expire(long id) {
    ServerLease lease = serverLeases.get(id);
    if (lease != null && nowNanos - lease.heldUntilNanos >= 0) {
      endLease(id);
    }
  }

  long revokeNow(long id) {
    if (serverLeases.remove(id) == null) {
      throw new LeaseNotFoundException("no such lease", null);
    }
    dropKeysOf(id);
    owner().execute(() -> engine.revoked(id));
    return id;
  }

  private synchronized void dropKeysOf(long id) {
    keySpace.deleteKeysOf(id);
    publish();
  }

  /** The stream of renewals: each is answered at once. */
  private final class Renewals implements KeepAliveEngine.Stream {
    private long stream;

    @Override
    public void open(long number, boolean isElsewhere) {
      stream = number;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void renew(long leaseId, long ttlNanos) {
      long number = stream;
      long ttlSeconds;
      synchronized (SimulatedCluster.this) {
        if (isSilent) {
          return;
        }
        ServerLease lease = serverLeases.get(leaseId);
        ttlSeconds = lease == null ? 0 : lease.ttlSeconds;
        if (lease != null) {
          lease.heldUntilNanos = nowNanos + Duration.ofSeconds(ttlSeconds).toNanos();
          at(lease.heldUntilNanos, () -> expire(leaseId));
        }
      }
      owner()
          .execute(
              () -> {
                if (ttlSeconds == 0) {
                  engine.notFound(number, leaseId);
                } else {
                  engine.renewed(number, leaseId, DeadlineRule.ttlNanos(ttlSeconds), true);
                }
              });
    }

    @Override
    public void flush() {
      // Each renewal leaves at once.
    }

    @Override
    public void close() {
      stream = -1;
    }
  }

  @Override
  public DirectLeases leases() {
    return new SimulatedLeases(this);
  }

  // Keys and watches.

  synchronized Found select(Read read) {
    return keySpace.select(read);
  }

  synchronized TxnResult commitNow(Txn txn) {
    return keySpace.commit(txn, serverLeases::containsKey);
  }

  @Override
  public DirectKeys keys() {
    return new SimulatedKeys(this);
  }

  @Override
  public RevokedLeases revokedLeases() {
    return revokedLeases;
  }

  @Override
  public Histories histories() {
    return histories;
  }

  @Override
  public CompletableFuture<List<Bytes>> attachedKeys(long leaseId) {
    return ask(
        Kind.READ,
        () ->
            keySpace.all().stream()
                .filter(one -> one.leaseId() == leaseId)
                .map(KeyEntry::key)
                .toList());
  }

  @Override
  public DirectWatch watches() {
    return watches;
  }
}
