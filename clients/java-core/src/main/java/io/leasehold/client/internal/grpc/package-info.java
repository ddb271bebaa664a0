/**
 * Calls the etcd v3 API over gRPC; no other package depends on it. Exposes only the client's own
 * types.
 */
@NullMarked
package io.leasehold.client.internal.grpc;

import org.jspecify.annotations.NullMarked;
