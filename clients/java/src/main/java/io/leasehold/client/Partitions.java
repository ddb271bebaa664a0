package io.leasehold.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.leasehold.api.partition.PartitionMap;
import io.leasehold.api.partition.PartitionMap.Instance;
import io.leasehold.api.partition.PartitionMap.Partition;
import io.leasehold.client.internal.ClientContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares a fixed number of partitions with the other instances of a name, and runs a consumer for
 * each partition that this instance owns. Any thread.
 *
 * <p>Each partition is a lock, and only the locks exclude. One thread follows the keys under {@code
 * NAME/} and starts or stops a thread for each partition. It continues through outages and the loss
 * of the lease.
 */
public final class Partitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Partitions.class);

  /** Lets one computation of the map cover many changes. */
  private static final long COALESCE_MILLIS = 20;

  private static final long RETRY_MILLIS = 500;
  private static final long CLOSE_MILLIS_MAX = 15_000;

  private final Session session;
  private final InstanceKey key;
  private final Duration grace;
  private final PartitionConsumer consumer;
  private final RefusalLog joinRefusals;
  private final RefusalLog lockRefusals;
  private final ChangeSignal changes = new ChangeSignal();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Map<Integer, PartitionWorker> workers = new ConcurrentHashMap<>();
  private final WatchedPrefix cache;

  private Partitions(Session session, InstanceKey key, Duration grace, PartitionConsumer consumer) {
    this.session = session;
    this.key = key;
    this.grace = grace;
    this.consumer = consumer;
    this.joinRefusals = new RefusalLog("instance " + key.instance() + " of " + key.name());
    this.lockRefusals = new RefusalLog("the partitions of " + key.name());
    this.cache = WatchedPrefix.start(session.core(), Bytes.of(key.name() + "/"), changes::signal);
    session.addDirect(
        event -> {
          if (event instanceof LeaseEvent.Lost || event instanceof LeaseEvent.Granted) {
            changes.signal();
          }
        });
  }

  /** Joins the instances of a name; without an instance name, under a unique one. */
  static Partitions start(
      ClientContext core,
      String name,
      int count,
      Duration ttl,
      @Nullable String instance,
      Duration grace,
      PartitionConsumer consumer) {
    if (count < 1 || count > PartitionMap.COUNT_MAX) {
      throw new IllegalArgumentException(
          "the number of partitions must be from 1 to " + PartitionMap.COUNT_MAX + ": " + count);
    }
    if (instance != null && (instance.isEmpty() || instance.contains("/"))) {
      throw new IllegalArgumentException(
          "the name of an instance must not be empty or contain a slash: \"" + instance + "\"");
    }
    if (grace.isNegative()) {
      throw new IllegalArgumentException("a grace must not be negative: " + grace);
    }
    Session session = Session.open(core, ttl, OnLoss.GRANT_ANEW);
    try {
      long leaseId = session.leaseId();
      String client = core.name().isEmpty() ? "" : core.name().replace('/', '-') + "-";
      InstanceKey key =
          new InstanceKey(
              core, name, instance == null ? client + Long.toHexString(leaseId) : instance, count);
      PartitionMap before = key.readInstances();
      key.requireSameCount(before, leaseId);
      var unused = key.join(before, leaseId);
      // An instance with another count may have joined in between.
      key.requireSameCount(key.readInstances(), leaseId);
      Partitions partitions = new Partitions(session, key, grace, consumer);
      startThread(name, partitions::run);
      return partitions;
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  private static void startThread(String name, Runnable task) {
    Thread thread = new Thread(task, "leasehold-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  private void run() {
    try {
      for (var change = changes.next(); isOpen(); change = changes.next()) {
        boolean isDone = !session.isLost() && tryToReconcile();
        boolean unused = change.await(isDone ? Long.MAX_VALUE : RETRY_MILLIS, MILLISECONDS);
        boolean unusedClose = closing.await(COALESCE_MILLIS, MILLISECONDS);
      }
      leave();
    } catch (InterruptedException e) {
      LOG.warn("instance {} of {} was interrupted, and leaves", key.instance(), key.name());
    } finally {
      cache.close();
      session.close();
      closed.countDown();
    }
  }

  private boolean isOpen() {
    return closing.getCount() > 0 && !session.isClosed();
  }

  private boolean tryToReconcile() {
    try {
      reconcile(session.lease(), key.map(cache.list()));
      joinRefusals.succeeded();
      return true;
    } catch (LeaseholdException e) {
      LOG.debug("instance {} of {} cannot join yet", key.instance(), key.name(), e);
      joinRefusals.failed(e);
    } catch (RuntimeException | Error e) {
      LOG.error("instance {} of {} failed, and tries again", key.instance(), key.name(), e);
    }
    return false;
  }

  private void reconcile(KeptLease lease, PartitionMap map) {
    if (lease.id() != key.joinedLease() && !workers.isEmpty()) {
      // The consumers of the lost lease are still stopping.
      return;
    }
    Instance self = null;
    try {
      key.requireSameCount(map, lease.id());
      self = key.join(map, lease.id());
    } finally {
      if (self == null) {
        stopAll("this instance has lost its key");
      }
    }
    if (self == null) {
      return;
    }
    boolean isComplete = true;
    for (Partition partition : map.partitions()) {
      boolean isMine = partition.holder() != null && partition.holder().leaseId() == lease.id();
      Instance target = partition.target();
      PartitionWorker worker = workers.get(partition.number());
      if (target != null && target.leaseId() == lease.id()) {
        isComplete &= isMine;
        if (worker == null && partition.holder() == null) {
          startWorker(lease, partition.number());
        }
      } else if (target != null && isMine && worker != null) {
        worker.stop(request("the partition moves to " + target.name()));
      }
    }
    if (isComplete && !self.value().reserved().isEmpty()) {
      boolean unused = key.write(lease.id(), false, List.of(), lease.id());
    }
  }

  private void startWorker(KeptLease lease, int number) {
    String lock = key.name() + "/" + PartitionMap.LOCKS + number;
    PartitionWorker worker =
        new PartitionWorker(session, lease, lock, number, consumer, lockRefusals);
    startThread(lock, worker);
    workers.put(number, worker);
    var unused =
        worker
            .ended()
            .thenRun(
                () -> {
                  workers.remove(number);
                  changes.signal();
                });
  }

  private HandOverRequest request(String reason) {
    return new HandOverRequest(reason, key.instance(), Optional.empty());
  }

  private void stopAll(String reason) {
    workers.values().forEach(worker -> worker.stop(request(reason)));
  }

  private CompletableFuture<Void> all(Function<PartitionWorker, CompletableFuture<Void>> stage) {
    return CompletableFuture.allOf(
        workers.values().stream().map(stage).toArray(CompletableFuture<?>[]::new));
  }

  private void leave() throws InterruptedException {
    CompletableFuture<Void> keyChanged = new CompletableFuture<>();
    workers.values().forEach(worker -> worker.releaseAfter(keyChanged));
    stopAll("this instance leaves");
    try {
      if (!session.isLost() && (grace.isZero() || !reserve())) {
        key.delete(session.leaseId());
      }
    } catch (LeaseholdException e) {
      LOG.debug("the key of instance {} ends with its lease", key.instance(), e);
    } finally {
      boolean unused = keyChanged.complete(null);
    }
    Void unused = all(PartitionWorker::ended).join();
  }

  /**
   * Moves the key to a lease that lasts for the grace, once the consumers have returned. The grace
   * includes their time to stop, so it bounds how long a partition is not served.
   */
  private boolean reserve() throws InterruptedException {
    ClientContext core = session.core();
    GrantedLease away = core.leases().grant(grace);
    try {
      return WaitTimeout.of(core.clock(), away.ttl()).isMetBy(all(PartitionWorker::returned))
          && key.write(session.leaseId(), true, key.targets(key.map(cache.list())), away.id());
    } catch (LeaseNotFoundException e) {
      return false;
    }
  }

  /** Returns the name of this instance. */
  public String instance() {
    return key.instance();
  }

  /** Returns the partitions that this instance holds, as far as this process knows, in order. */
  public List<Integer> owned() {
    return workers.entrySet().stream()
        .filter(entry -> entry.getValue().isHeld())
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /**
   * Asks all consumers to hand over, and releases their partitions when they have returned. Waits
   * for that for 15 s at most; the rest happens in the background. Never fails; idempotent.
   *
   * <p>An already interrupted thread still waits. A new interrupt ends the wait.
   */
  @Override
  public void close() {
    boolean wasInterrupted = Thread.interrupted();
    closing.countDown();
    changes.signal();
    try {
      if (!closed.await(CLOSE_MILLIS_MAX, MILLISECONDS)) {
        LOG.warn("instance {} of {} still holds {}", key.instance(), key.name(), owned());
      }
    } catch (InterruptedException e) {
      wasInterrupted = true;
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
