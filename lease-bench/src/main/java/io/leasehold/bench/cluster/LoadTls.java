package io.leasehold.bench.cluster;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;

/**
 * Holds the load's TLS configurations, with the same certificate for both protocols.
 *
 * @param grpc negotiates HTTP/2
 * @param json negotiates nothing, which means HTTP/1.1
 */
record LoadTls(SslContext grpc, SslContext json) {}
