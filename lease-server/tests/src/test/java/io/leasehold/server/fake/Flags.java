package io.leasehold.server.fake;

import io.leasehold.server.config.ConfigurationException;
import io.leasehold.server.config.ServerConfig;
import java.util.List;
import java.util.Map;

/** Creates settings from flags, so that a test names only those that it needs. */
public final class Flags {
  private Flags() {}

  public static ServerConfig parse(String... flags) {
    try {
      return ServerConfig.of(List.of(flags), Map.of());
    } catch (ConfigurationException e) {
      throw new AssertionError(e);
    }
  }
}
