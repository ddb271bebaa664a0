package io.leasehold.cli.wire;

import io.leasehold.client.internal.WaitWarnings;
import java.util.function.Consumer;

/** Shows the client library's warnings about a wait, although leasectl has no log. */
public final class ClientWarnings {
  private ClientWarnings() {}

  public static void sendTo(Consumer<String> lines) {
    WaitWarnings.sendTo(warning -> lines.accept("Warning: " + warning));
  }
}
