package io.leasehold.server.port;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.server.http.BodyMemory;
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

  /** Batches of renewals and of locks span frames, and must pass while large values arrive. */
  private static final int SMALL_BYTES = 256 << 10;

  private final long bytesMax;
  private final LogThrottle throttle;

  @GuardedBy("this")
  private long smallBytes;

  @GuardedBy("this")
  private long largeBytes;

  private RequestMemory(long bytesMax, LogThrottle throttle) {
    this.bytesMax = bytesMax;
    this.throttle = throttle;
  }

  /** Returns the request budget for a heap of this size. */
  static RequestMemory ofHeap(long heapBytes, NanoClock clock) {
    return new RequestMemory(heapBytes / HEAP_SHARE, new LogThrottle(clock::nanoTime));
  }

  @Override
  public synchronized boolean grow(long heldBytes, long bytes) {
    release(heldBytes);
    boolean fits = fits(bytes);
    if (!fits) {
      logRefusal(bytes);
    }
    reserve(fits ? bytes : heldBytes);
    return fits;
  }

  /**
   * One large request always fits, even above the limit. Small requests have a reserve that large
   * ones cannot use.
   */
  @GuardedBy("this")
  private boolean fits(long bytes) {
    if (bytes > SMALL_BYTES) {
      return largeBytes == 0 || smallBytes + largeBytes + bytes <= bytesMax;
    }
    return smallBytes + Math.min(largeBytes, bytesMax) + bytes <= bytesMax + bytesMax / 4;
  }

  @GuardedBy("this")
  private void logRefusal(long bytes) {
    long others = throttle.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "refused a request of {} bytes: requests in progress already use {} of {} bytes, a limit derived from the heap size (-Xmx){}",
          bytes,
          smallBytes + largeBytes,
          bytesMax,
          LogThrottle.suppressed(others));
    }
  }

  @GuardedBy("this")
  private void reserve(long bytes) {
    if (bytes > SMALL_BYTES) {
      largeBytes += bytes;
    } else {
      smallBytes += bytes;
    }
  }

  @Override
  public synchronized void release(long bytes) {
    if (bytes > SMALL_BYTES) {
      largeBytes -= bytes;
    } else {
      smallBytes -= bytes;
    }
  }
}
