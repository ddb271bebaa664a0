package io.leasehold.server.wiring;

import io.leasehold.core.time.NanoClock;
import io.leasehold.server.config.HttpUrl;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.tls.TlsException;
import io.leasehold.tls.TlsSettings;
import io.leasehold.tls.port.TlsPort;
import io.leasehold.tls.time.SystemInstantSource;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Holds the TLS setup of this member's client and metrics ports. Null means plain text. */
public record MemberTls(@Nullable TlsPort client, @Nullable TlsPort metrics)
    implements AutoCloseable {

  /**
   * Reads the files that the settings name.
   *
   * @throws StartException if one of them cannot be used
   */
  public static MemberTls start(ServerConfig config, NanoClock clock) throws StartException {
    boolean takesPlainText = config.security().takesPlainText();
    TlsPort client =
        port(
            "client",
            config.security().client(),
            takesPlainText,
            config.clientPort().listenUrls(),
            clock);
    try {
      return new MemberTls(
          client,
          port(
              "metrics",
              config.security().metrics(),
              takesPlainText,
              config.metricsPort().listenUrls(),
              clock));
    } catch (StartException e) {
      if (client != null) {
        client.close();
      }
      throw e;
    }
  }

  private static @Nullable TlsPort port(
      String name,
      @Nullable TlsSettings settings,
      boolean takesPlainText,
      List<HttpUrl> urls,
      NanoClock clock)
      throws StartException {
    if (settings == null) {
      return null;
    }
    Set<Integer> plainPorts =
        urls.stream().filter(url -> !url.isTls()).map(HttpUrl::port).collect(Collectors.toSet());
    try {
      return new TlsPort(
          name, settings, takesPlainText, plainPorts, new SystemInstantSource(), clock::nanoTime);
    } catch (TlsException e) {
      throw new StartException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
    if (metrics != null) {
      metrics.close();
    }
  }
}
