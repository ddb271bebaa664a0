package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.ClientThreads;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.OwnerThread;
import io.leasehold.client.internal.time.JitterSource;
import io.leasehold.client.internal.time.MonotonicClock;
import io.leasehold.client.internal.time.SystemJitterSource;
import io.leasehold.client.internal.time.SystemMonotonicClock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Lists the sources of time, chance and I/O of a client, which a simulation replaces. */
public record Platform(
    MonotonicClock clock,
    JitterSource jitter,
    Owner owner,
    Network network,
    ClientThreads threads) {

  /**
   * Returns the platform of this process.
   *
   * @param name the prefix of thread names
   * @param tls null for plaintext
   */
  public static Platform system(String name, @Nullable SSLContext tls, Duration connectTimeout) {
    MonotonicClock clock = SystemMonotonicClock.shared();
    ClientThreads threads = new ClientThreads();
    return new Platform(
        clock,
        new SystemJitterSource(),
        new OwnerThread(name, clock, threads),
        new NettyNetwork(name, threads, tls, connectTimeout),
        threads);
  }

  /** Runs a task on the network thread, unless the client is closed. */
  void post(Runnable task) {
    try {
      network.execute(task);
    } catch (RejectedExecutionException e) {
      // Closing the client has failed all requests.
    }
  }

  /** As {@link #post}, after a time. */
  void postAfter(long nanos, Runnable task) {
    after(nanos, () -> post(task));
  }

  /** Runs a task on the owner thread after a time. */
  @CanIgnoreReturnValue
  Future<?> after(long nanos, Runnable task) {
    return owner.executeAt(clock.nanoTime() + nanos, task);
  }
}
