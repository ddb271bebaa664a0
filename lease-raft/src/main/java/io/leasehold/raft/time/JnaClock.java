package io.leasehold.raft.time;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import io.leasehold.core.time.NanoClock;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Calls clock_gettime through JNA, for Java versions before {@link ForeignClock}. Any thread. */
final class JnaClock implements NanoClock {
  private static final int TIMESPEC_BYTES = 16;
  private static final long SECOND = 1_000_000_000;

  static {
    // Resolves the symbol as the process sees it: preloaded libraries simulate clocks.
    Native.register(JnaClock.class, NativeLibrary.getProcess());
  }

  /**
   * The buffer for one result; kept for each thread, since allocating it costs more than the call.
   */
  private static final class Timespec {
    private final ByteBuffer bytes =
        ByteBuffer.allocateDirect(TIMESPEC_BYTES).order(ByteOrder.nativeOrder());
    private final long address =
        com.sun.jna.Pointer.nativeValue(Native.getDirectBufferPointer(bytes));
  }

  private static final ThreadLocal<Timespec> ANSWER = ThreadLocal.withInitial(Timespec::new);

  private final int clockId;

  /**
   * @throws LinkageError if the native library cannot be loaded
   * @throws IllegalStateException if the system has no such clock
   */
  JnaClock(int clockId) {
    this.clockId = clockId;
    if (clock_gettime(clockId, ANSWER.get().address) != 0) {
      throw new IllegalStateException("no clock " + clockId);
    }
  }

  @Override
  public long nanoTime() {
    Timespec answer = ANSWER.get();
    int unused = clock_gettime(clockId, answer.address);
    return answer.bytes.getLong(0) * SECOND + answer.bytes.getLong(Long.BYTES);
  }

  @SuppressWarnings("checkstyle:MethodName")
  private static native int clock_gettime(int clockId, long timespecAddress);
}
