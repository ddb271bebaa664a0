/**
 * Secures a member's client, peer and metrics ports, and reloads their certificates. {@link
 * TlsPort} is for listening ports, {@link PeerTls} for connections between members.
 */
@NullMarked
package io.leasehold.tls.port;

import org.jspecify.annotations.NullMarked;
