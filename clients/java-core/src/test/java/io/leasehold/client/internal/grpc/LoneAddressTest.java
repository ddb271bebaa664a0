package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.leasehold.client.Bytes;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.RefusedException;
import io.leasehold.sockets.HostPort;
import io.leasehold.sockets.TcpRelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests several members behind one address, where each connection reaches a different member. */
@Timeout(60)
final class LoneAddressTest {
  /** Leads to a member that responds, or one that hangs. */
  private record Route(HostPort target, boolean responds) implements TcpRelay.Filter {
    @Override
    public boolean passes(boolean isFromCaller, byte[] bytes, int length) {
      return responds || !isFromCaller;
    }
  }

  @Test
  void clientFailsOverFromAHangingMemberBehindOneAddress() throws Exception {
    HostPort any = new HostPort("127.0.0.1", 0);
    Server member = NettyServerBuilder.forAddress(any.address()).build().start();
    HostPort target = new HostPort(any.host(), member.getPort());
    AtomicInteger connections = new AtomicInteger();
    try (TcpRelay balancer =
            new TcpRelay(any, () -> new Route(target, connections.incrementAndGet() > 1));
        LeaseClient client = LeaseClient.connect("127.0.0.1:" + balancer.port())) {
      // The member knows no such call, and says so: it was asked.
      assertThatThrownBy(() -> client.keys().get(Bytes.of("k")))
          .isInstanceOf(RefusedException.class);
    } finally {
      member.shutdownNow();
    }
  }

  @Test
  void oneStreamsFailureMovesNoOtherStreamBehindOneAddress() {
    Duration timeout = Duration.ofSeconds(10);
    Transport transport =
        new Transport(
            Platform.system("lone", null, timeout),
            new Transport.Settings(List.of("127.0.0.1:1"), null, timeout, false),
            HolderHeaders.NONE);
    try {
      List<String> events = new ArrayList<>();
      transport.endpoints.whenLeft(endpoint -> events.add("reconnected"));
      transport.endpoints.whenFailed(endpoint -> events.add("streams moved"));
      transport.endpoints.leave(transport.endpoints.current());
      assertThat(events).containsExactly("reconnected");
    } finally {
      transport.close();
    }
  }
}
