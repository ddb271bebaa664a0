package io.leasehold.raft.time;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.core.time.NanoClock;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/**
 * Calls clock_gettime through java.lang.foreign, as fast as {@link System#nanoTime}. Any thread.
 *
 * <p>The sources are compiled for a Java that has no such package, hence the reflection; it is used
 * only to create the method handle.
 */
final class ForeignClock implements NanoClock {
  /** The first Java version that allows heap memory in foreign calls. */
  static final int JAVA_FEATURE_MIN = 22;

  private static final long SECOND = 1_000_000_000;

  /** Takes the clock ID and a buffer for seconds and nanoseconds; constant, to be inlined. */
  private static final MethodHandle CLOCK_GETTIME;

  static {
    try {
      CLOCK_GETTIME = new Linking().clockGettime();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
    }
  }

  /** Seconds and nanoseconds. The JIT compiler cannot avoid allocating an array for each call. */
  private static final ThreadLocal<long[]> TIMESPEC = ThreadLocal.withInitial(() -> new long[2]);

  private final int clockId;

  /**
   * @throws LinkageError if the function is not found
   * @throws IllegalStateException if the system has no such clock
   */
  ForeignClock(int clockId) throws ReflectiveOperationException {
    this.clockId = clockId;
    if (read(TIMESPEC.get()) != 0) {
      throw new IllegalStateException("no clock " + clockId);
    }
  }

  @Override
  public long nanoTime() {
    long[] timespec = TIMESPEC.get();
    read(timespec);
    return timespec[0] * SECOND + timespec[1];
  }

  @CanIgnoreReturnValue
  private int read(long[] timespec) {
    try {
      return (int) CLOCK_GETTIME.invokeExact(clockId, timespec);
    } catch (Throwable e) {
      throw new IllegalStateException("clock_gettime cannot be called", e);
    }
  }

  /** Creates the method handle by reflection. */
  private static final class Linking {
    private final Class<?> segment = type("MemorySegment");
    private final Class<?> layout = type("MemoryLayout");
    private final Class<?> option = type("Linker$Option");
    private final Object linker = type("Linker").getMethod("nativeLinker").invoke(null);
    private final Object address = type("ValueLayout").getField("ADDRESS").get(null);
    private final Object integer = type("ValueLayout").getField("JAVA_INT").get(null);

    Linking() throws ReflectiveOperationException {}

    MethodHandle clockGettime() throws ReflectiveOperationException {
      // Uses dlsym to resolve the symbol as the process sees it: preloaded libraries simulate
      // clocks, and the linker's own lookup bypasses them.
      MethodHandle dlsym = function(find("dlsym"), address, address, address);
      MethodHandle ofBytes = ofArray(byte[].class);
      Object found;
      try {
        found =
            MethodHandles.filterArguments(dlsym, 1, ofBytes)
                .invoke(
                    segment.getField("NULL").get(null),
                    "clock_gettime\0".getBytes(StandardCharsets.US_ASCII));
      } catch (Throwable e) {
        throw new ReflectiveOperationException("dlsym cannot be called", e);
      }
      MethodHandle call = function(found, integer, integer, address);
      return MethodHandles.filterArguments(call, 1, ofArray(long[].class));
    }

    private Object find(String name) throws ReflectiveOperationException {
      Object lookup = type("Linker").getMethod("defaultLookup").invoke(linker);
      Optional<?> found =
          (Optional<?>) type("SymbolLookup").getMethod("find", String.class).invoke(lookup, name);
      return found.orElseThrow(() -> new LinkageError("the system has no " + name));
    }

    private MethodHandle function(Object at, Object result, Object... parameters)
        throws ReflectiveOperationException {
      Class<?> descriptor = type("FunctionDescriptor");
      Object layouts = Array.newInstance(layout, parameters.length);
      for (int i = 0; i < parameters.length; i++) {
        Array.set(layouts, i, parameters[i]);
      }
      Object signature =
          descriptor.getMethod("of", layout, layouts.getClass()).invoke(null, result, layouts);
      // Allows heap memory, and skips the thread transition that blocking calls need.
      Object options = Array.newInstance(option, 1);
      Array.set(options, 0, option.getMethod("critical", boolean.class).invoke(null, true));
      return (MethodHandle)
          type("Linker")
              .getMethod("downcallHandle", segment, descriptor, options.getClass())
              .invoke(linker, at, signature, options);
    }

    private MethodHandle ofArray(Class<?> array) throws ReflectiveOperationException {
      return MethodHandles.publicLookup()
          .findStatic(segment, "ofArray", MethodType.methodType(segment, array));
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
      return Class.forName("java.lang.foreign." + name);
    }
  }
}
