package io.leasehold.server.config;

import java.util.List;

/**
 * Holds the settings of the port for metrics and health.
 *
 * @param listenUrls may be empty
 * @param isOptional whether the member starts even if it cannot listen there
 */
public record MetricsPortSettings(List<HttpUrl> listenUrls, boolean isOptional) {
  public MetricsPortSettings {
    listenUrls = List.copyOf(listenUrls);
  }
}
