package io.leasehold.cli.lock;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;

/**
 * Handles the termination signals of this process. Uses reflection, because the compiler rejects
 * references to the JDK's signal class. Without that class, a signal ends the process and the guard
 * ends the command.
 */
public final class Signals {
  /** Lists the handled signals, with the numbers used in exit codes. */
  public enum Signal {
    HUP(1),
    INT(2),
    TERM(15);

    private static final int SIGNALLED = 128;

    private final int number;

    Signal(int number) {
      this.number = number;
    }

    /** Returns the exit code of a process that this signal terminated. */
    public int exitCode() {
      return SIGNALLED + number;
    }
  }

  private Signals() {}

  /** Registers a signal handler, which runs on a JVM thread. */
  public static void hear(Consumer<Signal> listener) {
    try {
      Class<?> type = Class.forName("sun.misc.Signal");
      Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
      Constructor<?> named = type.getConstructor(String.class);
      Method handle = type.getMethod("handle", type, handlerType);
      for (Signal signal : List.of(Signal.values())) {
        Object handler =
            Proxy.newProxyInstance(
                Signals.class.getClassLoader(),
                new Class<?>[] {handlerType},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("handle")) {
                    listener.accept(signal);
                  }
                  return null;
                });
        handle.invoke(null, named.newInstance(signal.name()), handler);
      }
    } catch (ReflectiveOperationException e) {
      System.getLogger(Signals.class.getName())
          .log(System.Logger.Level.DEBUG, "cannot install signal handlers", e);
    }
  }
}
