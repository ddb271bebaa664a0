/**
 * Implements minimal gRPC over HTTP/2, so that the generator is never the bottleneck. {@link
 * io.leasehold.bench.wire.BenchConnection} makes calls, {@link io.leasehold.bench.wire.StubServer}
 * answers them. Each connection is confined to its event loop. Independent of etcd's API.
 */
@NullMarked
package io.leasehold.bench.wire;

import org.jspecify.annotations.NullMarked;
