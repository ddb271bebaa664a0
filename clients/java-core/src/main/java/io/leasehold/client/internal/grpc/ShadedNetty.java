package io.leasehold.client.internal.grpc;

import java.util.Map;

/**
 * Turns off the features of lease-client's own copy of Netty that only slow its start. Any thread.
 *
 * <p>Shading renames these properties together with Netty's classes, so they reach no other Netty.
 * It renames only whole string literals.
 */
final class ShadedNetty {
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "io.grpc.netty.shaded.io.netty.transport.noNative", "true",
          // The events of the buffer pool would initialize the JDK's flight recorder.
          "io.grpc.netty.shaded.io.netty.jfr.enabled", "false",
          "io.grpc.netty.shaded.io.netty.leakDetection.level", "disabled",
          // Netty would inspect the process and all network interfaces to name its connections.
          "io.grpc.netty.shaded.io.netty.processId", "1",
          "io.grpc.netty.shaded.io.netty.machineId", "00:00:00:00:00:00");

  private ShadedNetty() {}

  /** Must run before Netty's first use. Does nothing where the application may share that Netty. */
  static void configure() {
    if (ShadedNetty.class.getPackageName().contains(".shaded.")) {
      PROPERTIES.forEach(System.getProperties()::putIfAbsent);
    }
  }
}
