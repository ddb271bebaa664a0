package io.leasehold.server.port;

import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.server.http.BodyMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total memory of large client requests, including those still being read. Any thread.
 */
final class RequestMemory implements BodyMemory {
  private static final Logger LOG = LoggerFactory.getLogger(RequestMemory.class);

  private final BytePool small;
  private final BytePool large;
  private final LogThrottle throttle;

  /**
   * @param reserveBytes what small requests may take beyond the limit. Batches of renewals and of
   *     locks span frames, and must pass while large values arrive
   */
  RequestMemory(long bytesMax, long reserveBytes, NanoClock clock) {
    this.small = new BytePool(bytesMax + reserveBytes);
    this.large = new BytePool(bytesMax);
    this.throttle = new LogThrottle(clock::nanoTime);
  }

  @Override
  public synchronized boolean grow(long heldBytes, long bytes) {
    release(heldBytes);
    // One large request always fits, even above the limit, but it does not take the reserve.
    long others = isLarge(bytes) ? small.taken() : Math.min(large.taken(), large.bytesMax());
    BytePool pool = poolFor(bytes);
    if (pool.tryResize(0, bytes, pool.bytesMax() - others)) {
      return true;
    }
    logRefusal(bytes);
    poolFor(heldBytes).take(heldBytes);
    return false;
  }

  private void logRefusal(long bytes) {
    long others = throttle.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "refused a request of {} bytes: requests in progress already use {} of {} bytes, a limit derived from the heap size (-Xmx){}",
          bytes,
          small.taken() + large.taken(),
          large.bytesMax(),
          LogThrottle.suppressed(others));
    }
  }

  @Override
  public void release(long bytes) {
    poolFor(bytes).release(bytes);
  }

  private BytePool poolFor(long bytes) {
    return isLarge(bytes) ? large : small;
  }

  private static boolean isLarge(long bytes) {
    return bytes > SmallSizes.REQUEST_BYTES;
  }
}
