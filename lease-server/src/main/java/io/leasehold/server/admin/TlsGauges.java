package io.leasehold.server.admin;

import io.leasehold.tls.port.TlsPort;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Registers TLS metrics for a member's ports. */
public final class TlsGauges {
  private static final String PORT = "port";

  private final MeterRegistry registry;
  private final String port;
  private final @Nullable TlsPort tls;

  private TlsGauges(MeterRegistry registry, String port, @Nullable TlsPort tls) {
    this.registry = registry;
    this.port = port;
    this.tls = tls;
  }

  /**
   * Registers the metrics of one port.
   *
   * @param tls null for plain text, which has no counts and no certificate
   */
  public static void register(MeterRegistry registry, String port, @Nullable TlsPort tls) {
    new TlsGauges(registry, port, tls).register();
  }

  private void register() {
    Gauge.builder(
            "leasehold.tls.certificate.expiry",
            () -> tls == null ? Double.NaN : tls.expirySeconds())
        .tag(PORT, port)
        .baseUnit("seconds")
        .description("When the certificate in use expires, in seconds since 1970.")
        .register(registry);
    gauge(
        "leasehold.tls.revocations.overdue",
        "1 if the revocation list in use is past its next update time.",
        secured -> secured.isRevocationListOverdue() ? 1 : 0);
    gauge(
        "leasehold.tls.handshakes.under.way",
        "TLS handshakes in progress or queued.",
        TlsPort::handshakesInProgress);
    gauge(
        "leasehold.tls.plain.text.connections",
        "Plain-text connections to a port that also accepts TLS.",
        TlsPort::plainTextConnections);
    String reloads = "Reloads of TLS files, by result.";
    counter("leasehold.tls.reloads", "loaded", reloads, TlsPort::reloads);
    counter("leasehold.tls.reloads", "refused", reloads, TlsPort::refusedReloads);
    String handshakes = "TLS handshakes, by result.";
    counter("leasehold.tls.handshakes", "succeeded", handshakes, TlsPort::handshakes);
    counter("leasehold.tls.handshakes", "failed", handshakes, TlsPort::failedHandshakes);
  }

  private void gauge(String name, String help, ToDoubleFunction<TlsPort> value) {
    Gauge.builder(name, () -> tls == null ? 0 : value.applyAsDouble(tls))
        .tag(PORT, port)
        .description(help)
        .register(registry);
  }

  private void counter(String name, String result, String help, ToDoubleFunction<TlsPort> value) {
    FunctionCounter.builder(name, registry, any -> tls == null ? 0 : value.applyAsDouble(tls))
        .tag(PORT, port)
        .tag("result", result)
        .description(help)
        .register(registry);
  }
}
