package io.leasehold.server.port;

import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.BodyMemory;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the total memory of large client requests, including those still being read. Any thread.
 */
final class RequestMemory implements BodyMemory {
  private static final Logger LOG = LoggerFactory.getLogger(RequestMemory.class);

  /**
   * Share of the heap: a request is held as a message, as a command, as a log entry and in what is
   * sent to each follower, in objects that waste up to half of what they take.
   */
  private static final int HEAP_SHARE = 8;

  private final long bytesMax;
  private final LogThrottle throttle;
  private final AtomicLong taken = new AtomicLong();

  private RequestMemory(long bytesMax, LogThrottle throttle) {
    this.bytesMax = bytesMax;
    this.throttle = throttle;
  }

  /** Returns the request budget for a heap of this size. */
  static RequestMemory ofHeap(long heapBytes, NanoClock clock) {
    return new RequestMemory(heapBytes / HEAP_SHARE, new LogThrottle(clock::nanoTime));
  }

  /**
   * Reserves memory for a request, or returns false if there is not enough. A single request always
   * fits.
   */
  @Override
  public boolean take(long bytes) {
    return take(bytes, bytesMax);
  }

  private boolean take(long bytes, long limit) {
    long before = taken.getAndAdd(bytes);
    if (before == 0 || before + bytes <= limit) {
      return true;
    }
    taken.addAndGet(-bytes);
    long others = throttle.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "refused a request of {} bytes: requests in progress already use {} of {} bytes, a limit derived from the heap size (-Xmx){}",
          bytes,
          before,
          bytesMax,
          LogThrottle.suppressed(others));
    }
    return false;
  }

  /** As {@link #take(long)}, with a reserve that large requests cannot use. */
  boolean takeSmall(long bytes) {
    return take(bytes, bytesMax + bytesMax / 4);
  }

  @Override
  public void release(long bytes) {
    taken.addAndGet(-bytes);
  }
}
