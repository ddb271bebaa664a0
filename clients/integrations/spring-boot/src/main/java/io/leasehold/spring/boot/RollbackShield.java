package io.leasehold.spring.boot;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Clears a virtual thread's interrupt flag during a rollback, since the flag would close the
 * database's socket.
 */
final class RollbackShield {
  /** Null before JDK 21. */
  private static final @Nullable Method IS_VIRTUAL =
      ReflectionUtils.findMethod(Thread.class, "isVirtual");

  private static final ThreadLocal<@Nullable Boolean> WAS_INTERRUPTED = new ThreadLocal<>();

  private RollbackShield() {}

  static void begin() {
    boolean isVirtual =
        IS_VIRTUAL != null
            && Boolean.TRUE.equals(
                ReflectionUtils.invokeMethod(IS_VIRTUAL, Thread.currentThread()));
    if (isVirtual && Thread.interrupted()) {
      WAS_INTERRUPTED.set(true);
    }
  }

  static void end() {
    if (WAS_INTERRUPTED.get() != null) {
      WAS_INTERRUPTED.remove();
      Thread.currentThread().interrupt();
    }
  }
}
