package io.leasehold.conformance;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Prints the Java client's warnings in an adapter that names this class in {@code slf4j.provider}.
 */
public final class WarningsOnStandardError extends NOP_FallbackServiceProvider {
  @Override
  public ILoggerFactory getLoggerFactory() {
    Logger logger =
        (Logger)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Logger.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("warn") && arguments[0] instanceof String format) {
                    Object[] values =
                        method.isVarArgs()
                            ? (Object[]) arguments[1]
                            : Arrays.copyOfRange(arguments, 1, arguments.length);
                    System.err.println(MessageFormatter.basicArrayFormat(format, values));
                  }
                  return method.invoke(NOPLogger.NOP_LOGGER, arguments);
                });
    return name -> logger;
  }
}
