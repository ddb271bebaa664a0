package io.leasehold.cli.start;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** Runs a stub server on a free port that accepts every request. */
public final class StubMemberServer implements AutoCloseable {
  private final Server server;

  private StubMemberServer(Server server) {
    this.server = server;
  }

  public static StubMemberServer open() throws IOException {
    return open(builder());
  }

  /** Opens one that speaks TLS. */
  public static StubMemberServer open(SslContext tls) throws IOException {
    return open(builder().sslContext(tls));
  }

  private static NettyServerBuilder builder() {
    return NettyServerBuilder.forAddress(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private static StubMemberServer open(NettyServerBuilder builder) throws IOException {
    return new StubMemberServer(StubMember.services(builder).build().start());
  }

  public String endpoint() {
    return "127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    Server unused = server.shutdownNow();
  }
}
