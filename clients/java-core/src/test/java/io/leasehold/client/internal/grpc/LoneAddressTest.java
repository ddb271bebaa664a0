package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RefusedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several members behind one address, where each connection reaches a different member. */
@Timeout(60)
final class LoneAddressTest {
  @Test
  void clientFailsOverFromAHangingMemberBehindOneAddress() throws Exception {
    AtomicInteger unanswered = new AtomicInteger();
    Server hanging =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Hanging(unanswered))
            .build()
            .start();
    try (FakeMember living = new FakeMember();
        Balancer balancer = new Balancer(hanging.getPort(), living.endpoint());
        LeaseClient client = LeaseClient.connect("127.0.0.1:" + balancer.port())) {
      living.start(false);
      // The living one knows no such call, and says so: it was asked.
      assertThatThrownBy(() -> client.keys().get(Bytes.of("k")))
          .isInstanceOf(RefusedException.class);
      assertThat(unanswered).hasValue(1);
      assertThat(living.unknownCalls).contains("etcdserverpb.KV/Range");
    } finally {
      hanging.shutdownNow();
      assertThat(hanging.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
  }

  private static final class Hanging extends KVGrpc.KVImplBase {
    private final AtomicInteger unanswered;

    Hanging(AtomicInteger unanswered) {
      this.unanswered = unanswered;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> answers) {
      unanswered.incrementAndGet();
    }
  }

  /** Forwards its first connection to one port and all others to another. */
  private static final class Balancer implements AutoCloseable {
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int firstPort;
    private final int otherPort;

    Balancer(int firstPort, String other) throws IOException {
      this.firstPort = firstPort;
      this.otherPort = Integer.parseInt(other.substring(other.lastIndexOf(':') + 1));
      run(this::accept);
    }

    int port() {
      return server.getLocalPort();
    }

    private void accept() throws IOException {
      for (int port = firstPort; ; port = otherPort) {
        Socket from = server.accept();
        Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(from);
        sockets.add(to);
        run(() -> pump(from, to));
        run(() -> pump(to, from));
      }
    }

    private static void pump(Socket from, Socket to) throws IOException {
      try (from;
          to) {
        from.getInputStream().transferTo(to.getOutputStream());
      }
    }

    private interface Work {
      void run() throws IOException;
    }

    private static void run(Work work) {
      Thread thread =
          new Thread(
              () -> {
                try {
                  work.run();
                } catch (IOException e) {
                  // Closed, at one end or by the test.
                }
              });
      thread.setDaemon(true);
      thread.start();
    }

    @Override
    public void close() throws IOException {
      server.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
