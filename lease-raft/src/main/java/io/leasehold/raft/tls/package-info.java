/**
 * Secures connections: the client port's, the peer port's in both directions, and the metrics
 * port's. Entry classes: {@link io.leasehold.raft.tls.TlsPort} for listening ports, {@link
 * io.leasehold.raft.tls.PeerTls} for peer connections. {@link
 * io.leasehold.raft.tls.ClientCertificate} identifies the client to services.
 */
@NullMarked
package io.leasehold.raft.tls;

import org.jspecify.annotations.NullMarked;
