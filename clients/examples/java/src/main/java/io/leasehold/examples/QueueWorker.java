package io.leasehold.examples;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.Hold;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Partitions;
import io.leasehold.client.Txn;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows partitions: all processes that run this share 64 queues, and each queue has one consumer.
 *
 * <p>A queue is an endless sequence of messages, of which the cluster stores the next offset. Each
 * write is conditional on the partition's lock, so a former owner never moves an offset.
 */
public final class QueueWorker {
  private static final int QUEUES = 64;
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration STEP = Duration.ofMillis(500);

  private final LeaseClient client = Example.connect();
  private final AtomicLong consumed = new AtomicLong();

  private QueueWorker() {}

  /** Runs until it is stopped. */
  public static void main(String[] arguments) throws InterruptedException {
    String name = Example.name("queues");
    QueueWorker worker = new QueueWorker();
    Partitions mine = worker.client.partitions("examples/queues", QUEUES, TTL, worker::consume);
    Example.onStop(
        () -> {
          mine.close();
          worker.client.close();
        });
    while (true) {
      Thread.sleep(4 * STEP.toMillis());
      Example.say(
          "%s owns %d queues and has consumed %s messages"
              .formatted(name, mine.owned().size(), worker.consumed));
    }
  }

  private void consume(int queue, Hold hold) throws InterruptedException {
    Bytes offsetKey = Bytes.of("examples/offsets/" + queue);
    long offset =
        client.keys().get(offsetKey).map(found -> Long.parseLong(found.value().text())).orElse(0L);
    while (!hold.isHandOverRequested()) {
      // Simulates the work on one message.
      Thread.sleep(STEP.toMillis());
      offset++;
      Txn fenced =
          Txn.when(Condition.createdAt(hold.key(), hold.fencingToken()))
              .then(new Put(offsetKey, Bytes.of(Long.toString(offset)), 0));
      if (!client.keys().commit(fenced).succeeded()) {
        return;
      }
      consumed.incrementAndGet();
    }
  }
}
