package io.leasehold.server.port;

import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Silences gRPC's stack traces for malformed input, with which any client could fill the disk. */
public final class ServerTransportLogs {
  /* Strong references, since java.util.logging loses the levels of unreferenced loggers. */
  static final List<Logger> LOGGERS =
      List.of(
          Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerTransport"),
          Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream"),
          Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler"));

  private ServerTransportLogs() {}

  /** Call before the first port opens. */
  public static void quieten() {
    LOGGERS.forEach(logger -> logger.setLevel(Level.OFF));
  }
}
