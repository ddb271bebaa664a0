package io.leasehold.bench.clients.wide;

import static io.leasehold.bench.clients.wide.Cell.NAME;

import io.leasehold.bench.clients.wide.Cell.Operation;
import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.DistributedReadWriteLock;
import io.leasehold.client.DistributedSemaphore;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyCache;
import io.leasehold.client.KeyValue;
import io.leasehold.client.Leadership;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Registration;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.ServiceView;
import io.leasehold.client.Txn;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Implements the features with the Java client. The only argument is the member's endpoint. */
public final class JavaFeatures {
  private static final String KEY = "wide-key";
  private static final String SERVICE = "wide";
  private static final String PREFIX = "services/wide/";
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final Duration REST_TTL = Duration.ofSeconds(6);

  private final LeaseClient client;
  private final KeyValue keys;

  private JavaFeatures(LeaseClient client) {
    this.client = client;
    this.keys = client.keys();
  }

  public static void main(String[] arguments) throws IOException {
    int exitCode;
    try (LeaseClient client = LeaseClient.connect(arguments[0])) {
      exitCode = new DriverLoop().serve(new JavaFeatures(client)::prepare);
    }
    System.exit(exitCode);
  }

  static Hold hold(LeaseClient client, String name) throws InterruptedException {
    return client.tryHold(name, TTL, TTL).orElseThrow();
  }

  private @Nullable Operation prepare(String feature, Cell cell) throws Exception {
    String value = "v".repeat(cell.size());
    return switch (feature) {
      case "election" -> besideLocks(cell, this::lead);
      case "run-once" -> besideLocks(cell, this::runOnce);
      case "lease" -> besideLocks(cell, () -> client.openSession(TTL).close());
      case "read-lock" -> readLock(cell);
      case "semaphore" -> semaphore(cell);
      case "several-locks" -> () -> client.withLocks(cell.names(), holds -> {});
      case "put" -> () -> keys.put(KEY, value);
      case "put-with-ttl" -> () -> keys.put(KEY, value, TTL);
      case "conditional-put" -> () -> putIfUnchanged(value);
      case "get" -> () -> cell.add(keys.get(KEY).orElseThrow().length());
      case "puts-at-once" -> () -> putAtOnce(cell);
      case "lock-behind-gets" -> () -> lockBehindGets(cell);
      case "read-prefix" -> () -> cell.add(keys.getPrefix(PREFIX).size());
      case "view-lookup" -> viewLookup(cell);
      case "view-change" -> viewChange(cell);
      case "service-lookup" -> serviceLookup(cell);
      case "register" -> register(cell);
      case "leases-at-rest" -> atRest(cell, name -> client.openSession(REST_TTL));
      case "kept-keys-at-rest" -> atRest(cell, key -> client.keepKey(key, "value", REST_TTL));
      case "list-locks" -> () -> cell.add(client.heldLocks(NAME).size());
      default ->
          cell.locks(
              feature, name -> client.withLock(name, hold -> {}), name -> hold(client, name));
    };
  }

  private Operation besideLocks(Cell cell, Operation operation) throws Exception {
    cell.holdAllInParallel(name -> hold(client, name));
    return operation;
  }

  private static Operation atRest(Cell cell, Cell.Holder holder) throws Exception {
    cell.holdAllInParallel(holder);
    return () -> {};
  }

  private void lead() throws InterruptedException {
    CountDownLatch elected = new CountDownLatch(1);
    Leadership leadership =
        client.lead(
            NAME,
            hold -> {
              elected.countDown();
              hold.atRisk().get();
            });
    elected.await();
    leadership.close();
  }

  private void runOnce() throws Exception {
    client.withLock(NAME, hold -> hold.once(UUID.randomUUID().toString(), held -> {}));
  }

  private Operation readLock(Cell cell) throws Exception {
    DistributedReadWriteLock lock = cell.own(client.openSession(TTL)).readWriteLock(NAME);
    cell.holdAll(name -> lock.read());
    return () -> lock.read().close();
  }

  private Operation semaphore(Cell cell) throws Exception {
    DistributedSemaphore semaphore =
        cell.own(client.openSession(TTL)).semaphore(NAME, cell.size() + 1);
    cell.holdAll(name -> semaphore.acquire());
    return () -> semaphore.acquire().close();
  }

  private void putIfUnchanged(String value) {
    Bytes key = Bytes.of(KEY);
    Condition unchanged = Condition.modifiedAt(key, keys.get(key).orElseThrow().modRevision());
    if (!keys.commit(Txn.when(unchanged).then(new Put(key, Bytes.of(value), 0))).succeeded()) {
      throw new IllegalStateException("another client has changed the key");
    }
  }

  private void putAtOnce(Cell cell) throws InterruptedException {
    Bytes value = Bytes.of("value");
    Cell.awaitAll(
        cell.names().stream().map(key -> keys.putAsync(Bytes.of(key), value, 0)).toList());
  }

  private void lockBehindGets(Cell cell) throws InterruptedException {
    var gets = cell.names().stream().map(name -> keys.getAsync(Bytes.of(KEY))).toList();
    client.withLock(
        NAME, hold -> cell.add(gets.stream().filter(CompletableFuture::isDone).count()));
    Cell.awaitAll(gets);
  }

  private Operation viewLookup(Cell cell) {
    KeyCache cache = cell.own(client.cache(PREFIX, entries -> {}));
    Bytes key = Bytes.of(PREFIX + 0);
    return () -> cell.add(cache.get(key).orElseThrow().value().size());
  }

  private Operation viewChange(Cell cell) {
    Semaphore changes = new Semaphore(0);
    KeyCache cache = cell.own(client.cache(PREFIX, entries -> changes.release()));
    Bytes key = Bytes.of(PREFIX + 0);
    return () -> {
      long revision = keys.put(key, Bytes.of(UUID.randomUUID().toString()));
      do {
        changes.acquire();
      } while (cache.get(key).orElseThrow().modRevision() < revision);
    };
  }

  private Operation serviceLookup(Cell cell) {
    ServiceView view = cell.own(client.registry().discover(SERVICE, instances -> {}));
    return () -> cell.add(view.instances().get(0).id().length());
  }

  private Operation register(Cell cell) {
    BlockingQueue<Integer> counts = new LinkedBlockingQueue<>();
    cell.own(client.registry().discover(SERVICE, instances -> counts.add(instances.size())));
    return () -> {
      Registration registration =
          client.registry().register(new ServiceInstance(SERVICE, "new", "value"), TTL);
      awaitCount(counts, cell.size() + 1);
      registration.close();
      awaitCount(counts, cell.size());
    };
  }

  private static void awaitCount(BlockingQueue<Integer> counts, int wanted)
      throws InterruptedException {
    int count;
    do {
      count = counts.take();
    } while (count != wanted);
  }
}
