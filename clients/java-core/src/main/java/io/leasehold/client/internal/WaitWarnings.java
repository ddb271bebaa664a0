package io.leasehold.client.internal;

import io.leasehold.client.Bytes;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the user why a wait for a lock may not end by itself. Any thread. */
public final class WaitWarnings {
  private static final Logger LOG = LoggerFactory.getLogger(WaitWarnings.class);

  private static volatile Consumer<String> output = warning -> LOG.warn("{}", warning);

  private WaitWarnings() {}

  /** Replaces the log, for a program that has none. */
  public static void sendTo(Consumer<String> newOutput) {
    output = newOutput;
  }

  /** Reports a cause, which is worded to follow "waits, and". */
  public static void warn(Bytes key, String cause) {
    output.accept(key + " waits, and " + cause);
  }
}
