package io.leasehold.client.internal.grpc;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Keeps gRPC from logging a stack trace each time it looks up a name that does not resolve, several
 * times a second. The requests that fail for it say which name it was.
 */
public final class ClientTransportLogs {
  /**
   * A strong reference, because java.util.logging forgets the levels of unreferenced loggers. This
   * jar shades gRPC, so no other gRPC is silenced.
   */
  private static final Logger CHANNELS = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

  private ClientTransportLogs() {}

  /** Silences the logger, unless its level is already configured. */
  public static void quieten() {
    if (CHANNELS.getLevel() == null) {
      CHANNELS.setLevel(Level.SEVERE);
    }
  }
}
