package io.leasehold.client;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.lock.Acquisition;
import io.leasehold.client.internal.lock.LeaseSource;
import io.leasehold.client.internal.lock.WaitTimeout;
import io.leasehold.client.internal.protocol.WaitQueue;
import io.leasehold.client.sim.Request;
import io.leasehold.client.sim.Request.Kind;
import io.leasehold.client.sim.SimulatedMember;
import io.leasehold.client.sim.SimulatedNetwork;
import io.leasehold.client.sim.VirtualTime;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.state.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs one client against a {@link SimulatedMember}, with faults at chosen requests. The client's
 * threads are real; its timers and all leases advance when a test advances the time.
 */
final class SimulatedCluster implements AutoCloseable {
  /** The ways in which a cluster decides locks. */
  enum Way {
    SERVICE,
    RECIPE
  }

  static final Duration REQUEST_TIMEOUT = SimulatedNetwork.REQUEST_TIMEOUT;
  private static final Duration REAL_WAIT_MAX = Duration.ofSeconds(20);

  final VirtualTime time = new VirtualTime();
  final SimulatedMember member = new SimulatedMember(time);
  final SimulatedNetwork network;
  final ClientContext client;
  final LockContext context;

  private final List<ExecutorService> threads = new ArrayList<>();
  private final AtomicLong submitted = new AtomicLong();

  /** What happens to the next requests of each kind, in place of being served. */
  private final Map<Kind, Queue<Consumer<Request>>> scripts = new ConcurrentHashMap<>();

  private final Map<Kind, Integer> asked = new ConcurrentHashMap<>();
  private final List<Request> unanswered = new ArrayList<>();
  private boolean isSilent;
  private volatile Executor leaseEvents;

  SimulatedCluster() {
    this(Way.SERVICE);
  }

  SimulatedCluster(Way way) {
    this(way, true);
  }

  SimulatedCluster(Way way, boolean prefersLeader) {
    RecordedLogs.clear();
    network = new SimulatedNetwork(time, member, thread("network"), this::received);
    network.hasLockService = way == Way.SERVICE;
    network.prefersLeader = prefersLeader;
    Executor owner = thread("owner");
    leaseEvents = thread("callback");
    var executors =
        new SimulatedNetwork.Threads(
            owner,
            leaseEvents,
            task -> leaseEvents.execute(task),
            task -> daemon("waiting").newThread(task).start());
    client = network.client(executors, () -> 0.5, new AtomicLong(0x10000)::incrementAndGet);
    context = client.locks();
  }

  private Executor thread(String name) {
    var thread =
        new ScheduledThreadPoolExecutor(1, daemon(name), new ThreadPoolExecutor.DiscardPolicy());
    threads.add(thread);
    return task -> {
      submitted.incrementAndGet();
      thread.execute(task);
    };
  }

  private static java.util.concurrent.ThreadFactory daemon(String name) {
    return task -> {
      Thread thread = new Thread(task, "simulated-" + name);
      thread.setDaemon(true);
      return thread;
    };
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

  private void received(Request request) {
    Objects.requireNonNullElse(script(request.kind()).poll(), (Consumer<Request>) this::serve)
        .accept(request);
    asked.merge(request.kind(), 1, Integer::sum);
  }

  private synchronized void serve(Request request) {
    if (isSilent) {
      unanswered.add(request);
    } else {
      request.serve();
    }
  }

  /** Acquires a lock without a thread that waits, so that requests are sent in the test's order. */
  CompletableFuture<Optional<Hold>> takeAsync(String name, Duration wait, Duration ttl) {
    return Acquisition.start(
            context,
            context.identity().lockSpec(WaitQueue.of(name), 0),
            LeaseSource.own(context.leasing(), ttl),
            WaitTimeout.of(time, wait))
        .future()
        .thenApply(held -> held.map(Hold::withOwnLease));
  }

  /** Advances virtual time, and runs all tasks that become due. */
  void pass(Duration length) {
    settle();
    time.pass(length, this::settle);
    settle();
  }

  /** Advances virtual time until a condition holds, which other threads bring about. */
  void passUntil(String what, BooleanSupplier condition) {
    awaitThat(
        what,
        () -> {
          pass(Duration.ofMillis(50));
          return condition.getAsBoolean();
        });
  }

  /** Simulates a pause of the client: time advances and leases expire, but no task runs. */
  void pause(Duration length) {
    time.skip(length);
    member.expire();
  }

  /** Waits until the threads of the client have nothing to do. */
  void settle() {
    awaitIdle(threads);
  }

  /** Lets the requests that the client has made arrive, unless the caller would block them. */
  private void awaitRequests() {
    if (!Thread.currentThread().getName().startsWith("simulated-")) {
      awaitIdle(threads.subList(0, 2));
    }
  }

  /** Waits, in real time, for what other threads do. */
  void awaitThat(String what, BooleanSupplier condition) {
    await(what)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .atMost(REAL_WAIT_MAX)
        .until(condition::getAsBoolean);
  }

  Queue<Consumer<Request>> script(Kind kind) {
    return scripts.computeIfAbsent(kind, any -> new ConcurrentLinkedQueue<>());
  }

  /** Does the same to all requests of a kind, until its script is cleared. */
  void always(Kind kind, Consumer<Request> fate) {
    script(kind).addAll(Collections.nCopies(100_000, fate));
  }

  /** Runs an action before the next request of a kind takes effect. */
  void before(Kind kind, Runnable action) {
    script(kind)
        .add(
            request -> {
              action.run();
              serve(request);
            });
  }

  /**
   * Runs an action when the next request of a kind has taken effect, before its sender continues.
   */
  void after(Kind kind, Runnable action) {
    script(kind)
        .add(
            request -> {
              serve(request);
              action.run();
            });
  }

  /** Lets the next request of a kind take effect, and its connection break. */
  void loseAnswer(Kind kind) {
    script(kind)
        .add(
            request -> {
              request.serveUnheard();
              request.fail(Status.UNAVAILABLE);
            });
  }

  void fail(Kind kind, Status error) {
    script(kind).add(request -> request.fail(error));
  }

  void refuse(Kind kind) {
    script(kind).add(Request::refuse);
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
    synchronized (this) {
      isSilent = false;
      unanswered.stream().filter(request -> request.call().isOpen()).forEach(Request::serve);
      unanswered.clear();
    }
    awaitRequests();
  }

  int asked(Kind kind) {
    awaitRequests();
    return asked.getOrDefault(kind, 0);
  }

  Optional<KeyEntry> entry(String key) {
    return queue(key).stream().filter(one -> one.key().text().equals(key)).findFirst();
  }

  /** The keys under a prefix, the oldest first. */
  List<KeyEntry> queue(String prefix) {
    awaitRequests();
    return member.queue(prefix);
  }

  boolean hasLease(long id) {
    awaitRequests();
    return member.hasLease(id);
  }

  /** Returns whether a waiter observes a key that is ahead of it, in either way. */
  boolean hasWaiterBehind(Bytes key) {
    return member.count(one -> one.waitsFor(ByteArray.wrap(key.toArray()))) > 0;
  }

  /** Returns the number of waiters, provided that no holder has begun to watch its key. */
  int waiterCount() {
    return member.count(SimulatedMember.Subscription::isWaiting);
  }

  int watchCount() {
    return member.count(SimulatedMember.Subscription::isWatch);
  }

  /** Starts a new incarnation from a backup, at a revision, and moves the client to it. */
  void restore(MemoryStore backup, long revision) {
    CompletableFuture.runAsync(
            () -> {
              member.restore(backup, revision);
              context.leasing().incarnations().revisionFell(0, 0);
            },
            context.scheduler().owner())
        .join();
  }

  @Override
  public void close() {
    threads.forEach(ExecutorService::shutdownNow);
  }
}
