package io.leasehold.jepsen.client;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.leasehold.sockets.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/** Simulates a member whose responses the test controls. */
final class FakeEtcdMember implements AutoCloseable {
  private final Server server;
  private final Connections connections;

  FakeEtcdMember(BindableService... services) {
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    for (BindableService service : services) {
      builder.addService(service);
    }
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    connections = new Connections(Map.of("n1", new HostPort("127.0.0.1", server.getPort())));
  }

  Connections connections() {
    return connections;
  }

  /** Stops listening. */
  void end() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  @Override
  public void close() {
    connections.close();
    server.shutdownNow();
  }
}
