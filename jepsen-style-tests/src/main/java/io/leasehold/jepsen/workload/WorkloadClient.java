package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.client.Client;
import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.time.Duration;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Runs one workload client on its own thread and records every operation. */
final class WorkloadClient {
  private final WorkloadContext context;
  private final Client client;
  private final Random random;

  WorkloadClient(WorkloadContext context, Client client, Random random) {
    this.context = context;
    this.client = client;
    this.random = random;
  }

  WorkloadContext context() {
    return context;
  }

  Random random() {
    return random;
  }

  Op call(Request request) {
    return context.record(client.call(request));
  }

  Op call(Request request, Duration deadline) {
    return context.record(client.call(request, deadline));
  }

  Op callSlowly(Request request, Duration unread) {
    return context.record(client.callSlowly(request, unread));
  }

  /** Returns the ID of a new lease; null if the grant is not known to have succeeded. */
  @Nullable Long grant(long ttlSeconds) {
    Answer.Granted granted = call(new Request.Grant(0, ttlSeconds)).answered(Answer.Granted.class);
    return granted == null ? null : granted.leaseId();
  }

  /** Writes a value that no other request of the run writes. */
  Op put(String key, long leaseId) {
    return call(newPut(key, leaseId));
  }

  /**
   * Puts a key that is named after its lease. A name that ended with the ID would be a lock's, and
   * would give the lease an expiry margin.
   */
  void putKeyOf(String prefix, long leaseId) {
    put(prefix + leaseId + "/key", leaseId);
  }

  /** Returns the request of {@link #put}, without sending it. */
  Request.Put newPut(String key, long leaseId) {
    return new Request.Put(key, context.value(), leaseId, false);
  }

  /** Whether chance says so. */
  boolean chance(double share) {
    return random.nextDouble() < share;
  }

  /** From the first number to the last, both included. */
  int between(int first, int last) {
    return first + random.nextInt(last - first + 1);
  }

  /** Sleeps like an idle client; wakes early if the workload ends. */
  void sleep(long millis) throws InterruptedException {
    Thread.sleep(millis);
  }

  /** As above, about so long. */
  void sleepAbout(long millis) throws InterruptedException {
    sleep(millis / 2 + random.nextLong(millis + 1));
  }
}
