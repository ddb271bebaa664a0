package io.leasehold.server.config;

import io.leasehold.tls.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * Holds the TLS settings of a member's ports; null means plain text.
 *
 * @param takesPlainText whether TLS ports also accept plain text, while the cluster migrates
 *     between the two
 */
public record PortSecurity(
    @Nullable TlsSettings client,
    @Nullable TlsSettings metrics,
    @Nullable TlsSettings peer,
    boolean takesPlainText) {}
