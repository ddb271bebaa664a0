package io.leasehold.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.leasehold.api.partition.PartitionMap;
import io.leasehold.api.partition.PartitionMap.Instance;
import io.leasehold.api.partition.PartitionMap.Partition;
import io.leasehold.client.internal.Waits;
import io.leasehold.client.internal.cluster.LockContext;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.lock.OwnedLease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Divides a fixed number of partitions among instances, and runs a consumer for each partition that
 * this instance owns. Thread-safe.
 *
 * <p>Each partition is protected by a lock, so it has one owner even while instances disagree about
 * the assignment. A background thread watches the keys under {@code NAME/}, and starts or stops one
 * thread per partition. It keeps running through outages and lost leases.
 */
public final class Partitions implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Partitions.class);

  /** Lets one computation of the map cover many changes. It counts for each thousand partitions. */
  private static final long COALESCE_MILLIS = 20;

  private static final Duration CLOSE_MAX = Duration.ofSeconds(15);

  private final Session session;
  private final InstanceKey key;
  private final Duration grace;
  private final Retry retry;
  private final ChangeSignal changes = new ChangeSignal();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final PartitionWorkers workers;
  private final WatchedPrefix<KeyEntry> cache;

  private Partitions(Session session, InstanceKey key, Duration grace, PartitionConsumer consumer) {
    this.session = session;
    this.key = key;
    this.grace = grace;
    LockContext context = session.context();
    this.retry = new Retry(context.scheduler(), "instance " + key.instance() + " of " + key.name());
    this.workers = new PartitionWorkers(context, key.name(), consumer, changes::signal);
    this.cache =
        new WatchedPrefix<>(
            context.observableKeys(),
            Bytes.of(key.name() + "/"),
            entry -> entry,
            changes::signal,
            Runnable::run);
    var unused = session.ended().thenRun(changes::signal);
    session.addDirect(
        event -> {
          if (event instanceof LeaseEvent.Lost || event instanceof LeaseEvent.Granted) {
            changes.signal();
          }
        });
  }

  /** Joins the instances of a name; without an instance name, under a unique one. */
  static Partitions start(
      LockContext context,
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
    Session session = Session.open(context, ttl, OnLoss.GRANT_ANEW);
    try {
      long leaseId = session.leaseId();
      String client =
          context.identity().name().isEmpty()
              ? ""
              : context.identity().name().replace('/', '-') + "-";
      InstanceKey key =
          new InstanceKey(
              context.keys().forLocks(),
              context.leasing().holderKeys(),
              context.leasing().leases(),
              name,
              instance == null ? client + Long.toHexString(leaseId) : instance,
              count);
      PartitionMap before = key.readInstances();
      key.requireSameCount(before, leaseId);
      key.join(before, leaseId);
      // An instance with another count may have joined in between.
      key.requireSameCount(key.readInstances(), leaseId);
      Partitions partitions = new Partitions(session, key, grace, consumer);
      context.executors().threads().adopt(new Thread(partitions::run, "leasehold-" + name)).start();
      return partitions;
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
  }

  private void run() {
    try {
      for (var change = changes.next(); isOpen(); change = changes.next()) {
        session.lease().filter(lease -> !lease.isLost()).ifPresent(this::tryToReconcile);
        change.await();
        boolean unused = closing.await(COALESCE_MILLIS * (1 + key.count() / 1000), MILLISECONDS);
      }
      leave();
    } catch (InterruptedException e) {
      LOG.warn("instance {} of {} was interrupted, and leaves", key.instance(), key.name());
    } finally {
      retry.close();
      cache.close();
      workers.close();
      session.close();
      var unused = all(workers.all(), PartitionWorker::returned).thenAccept(closed::complete);
    }
  }

  private boolean isOpen() {
    return closing.getCount() > 0 && !session.isClosed();
  }

  private void tryToReconcile(OwnedLease lease) {
    try {
      reconcile(lease, key.map(cache.list()));
      retry.succeeded();
    } catch (RuntimeException | Error e) {
      retry.failed(e, changes::signal);
    }
  }

  private void reconcile(OwnedLease lease, PartitionMap map) {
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

      if (target != null && target.leaseId() == lease.id()) {
        isComplete &= isMine;
        if (partition.holder() == null) {
          workers.start(lease, partition.number());
        }
      } else if (target != null && isMine) {
        workers
            .of(partition.number())
            .ifPresent(worker -> worker.stop(request("the partition moves to " + target.name())));
      } else {
        workers.forget(partition.number());
      }
    }
    if (isComplete && !self.value().reserved().isEmpty()) {
      key.write(lease.id(), false, List.of(), lease.id());
    }
  }

  private HandOverRequest request(String reason) {
    return new HandOverRequest(reason, key.instance(), Optional.empty());
  }

  private void stopAll(String reason) {
    workers.all().forEach(worker -> worker.stop(request(reason)));
  }

  private static CompletableFuture<Void> all(
      List<PartitionWorker> some, Function<PartitionWorker, CompletableFuture<Void>> stage) {
    return CompletableFuture.allOf(some.stream().map(stage).toArray(CompletableFuture<?>[]::new));
  }

  private void leave() {
    CompletableFuture<Void> keyChanged = new CompletableFuture<>();
    List<PartitionWorker> holding =
        workers.all().stream().filter(worker -> !worker.hasLostLease()).toList();
    holding.forEach(worker -> worker.releaseAfter(keyChanged));
    stopAll("this instance leaves");
    try {
      if (session.lease().filter(OwnedLease::isExtended).isPresent()) {
        // The client is closed, and a slow consumer must not keep the other partitions.
        key.leave(session.leaseId(), true);
      } else if (!session.isLost() && (grace.isZero() || !reserve(holding))) {
        key.leave(session.leaseId(), !holding.isEmpty());
      }
    } catch (LeaseholdException e) {
      LOG.debug("the key of instance {} ends with its lease", key.instance(), e);
    } finally {
      cache.close();
      keyChanged.complete(null);
    }
    all(holding, PartitionWorker::ended).join();
  }

  /**
   * Moves the key to a lease that lasts for the grace, once the consumers have returned. The grace
   * includes their time to stop, so it bounds how long a partition is not served.
   */
  private boolean reserve(List<PartitionWorker> holding) {
    LockContext context = session.context();
    GrantedLease away = context.leasing().leases().grantFromReserve(grace);
    try {
      return Waits.await(all(holding, PartitionWorker::returned), away.ttl())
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
    return workers.held();
  }

  /**
   * Asks all consumers to hand over, and releases their partitions when they have returned. Waits
   * for that for 15 s at most; the rest happens in the background. Never fails; idempotent.
   *
   * <p>An already interrupted thread still waits. A new interrupt ends the wait.
   */
  @Override
  public void close() {
    closing.countDown();
    changes.signal();
    if (!Waits.await(closed, CLOSE_MAX) && !Thread.currentThread().isInterrupted()) {
      LOG.warn("instance {} of {} still holds {}", key.instance(), key.name(), owned());
    }
  }
}
