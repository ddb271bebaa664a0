package io.leasehold.server.keys;

import io.leasehold.core.key.AnswerBudget;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.memory.AnswerMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory of read responses while they are built. Otherwise one oversized read
 * would crash the member, and its retry the next member.
 *
 * <p>Reads never wait: one that does not fit, alone or because of other reads, is rejected. Any
 * thread.
 */
public final class ReadMemory {
  /** Share of the heap: a response is held as keys, as a message and as bytes to be sent. */
  private static final int HEAP_SHARE = 8;

  private final long bytesMax;
  private final long smallBytes;
  private final AtomicLong taken = new AtomicLong();

  public ReadMemory(long bytesMax) {
    this(bytesMax, 0);
  }

  /**
   * @param smallBytes what each read may take even if the budget is used up; the number of threads
   *     bounds the excess
   */
  private ReadMemory(long bytesMax, long smallBytes) {
    this.smallBytes = smallBytes;
    this.bytesMax = bytesMax;
  }

  /** Returns the read budget for a heap of this size. */
  public static ReadMemory ofHeap(long heapBytes) {
    return new ReadMemory(heapBytes / HEAP_SHARE, AnswerMemory.SMALL_BYTES);
  }

  /** Returns one read's reservation. Close it after sending the response. */
  Share share() {
    return new Share(bytesMax);
  }

  /**
   * Returns the reservation of a read that can be sent in parts instead. It leaves room for those
   * that cannot.
   */
  Share smallShare() {
    return new Share(bytesMax / 8);
  }

  long bytesMax() {
    return bytesMax;
  }

  /** One read's reservation. Used by one thread. */
  final class Share implements AnswerBudget, AutoCloseable {
    private final long ownMax;
    private long own;

    /** Whether other reads also held memory when it ran out. */
    private boolean isCrowded;

    private Share(long ownMax) {
      this.ownMax = ownMax;
    }

    @Override
    public boolean take(long bytes) {
      if (own + bytes > ownMax) {
        return false;
      }
      long all = taken.addAndGet(bytes);
      if (all > bytesMax && own + bytes > smallBytes) {
        isCrowded = all > own + bytes;
        taken.addAndGet(-bytes);
        return false;
      }
      own += bytes;
      return true;
    }

    @Override
    public void release(long bytes) {
      own -= bytes;
      taken.addAndGet(-bytes);
    }

    /** Returns why a read with this share was refused for lack of memory. */
    EtcdError refusal() {
      return isCrowded ? EtcdError.TOO_MANY_REQUESTS : EtcdError.REQUEST_TOO_LARGE;
    }

    @Override
    public void close() {
      release(own);
    }
  }
}
