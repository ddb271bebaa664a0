/**
 * Reads certificates, private keys and revocation lists from PEM files, verifies peer certificates,
 * and issues certificates. Depends only on the JDK.
 *
 * <p>Entry classes: {@link io.leasehold.tls.Credentials} for files that exist, {@link
 * io.leasehold.tls.ClientTls} for clients, {@link io.leasehold.tls.CertificateAuthority} for new
 * certificates.
 */
@NullMarked
package io.leasehold.tls;

import org.jspecify.annotations.NullMarked;
