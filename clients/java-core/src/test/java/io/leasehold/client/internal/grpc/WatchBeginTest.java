package io.leasehold.client.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.leasehold.client.Bytes;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Watcher;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests watches that start at the current revision. */
@Timeout(60)
final class WatchBeginTest {
  private final FakeWatches watches = new FakeWatches(() -> false);

  @Test
  void watchIsCreatedOnTheMemberBeforeTheCallReturns() throws Exception {
    Server member =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(watches)
            .build()
            .start();
    try (LeaseClient client = LeaseClient.connect("127.0.0.1:" + member.getPort())) {
      Watcher watcher = client.watches().watch(KeyRange.of(Bytes.of("k")), 0, event -> {});
      assertThat(watches.requests).hasValue(1);
      watcher.close();
    } finally {
      member.shutdownNow();
      assertThat(member.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
    }
  }
}
