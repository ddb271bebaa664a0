/**
 * Parses and resolves the addresses of members, the same way in all programs. {@link java.net.URI}
 * and gRPC reject host names with underscores, which compose and Swarm make.
 */
@NullMarked
package io.leasehold.tls.net;

import org.jspecify.annotations.NullMarked;
