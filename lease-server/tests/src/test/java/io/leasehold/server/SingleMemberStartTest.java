package io.leasehold.server;

import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.raft.Environment;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.wiring.StartException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the starts of a member with a long name and a peer port of 0, on the real engine. */
@Timeout(120)
final class SingleMemberStartTest {
  private static final String LONG_NAME = "node.".repeat(60) + "1a2b3c4d";

  @TempDir Path directory;

  private void run(String rootPassword, Consumer<Channel> client) throws Exception {
    ServerConfig config =
        ServerConfig.of(
            List.of(
                "--name=" + LONG_NAME,
                "--data-dir=" + directory,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0",
                "--listen-metrics-urls=",
                "--bcrypt-cost=4"),
            Map.of("ETCD_ROOT_PASSWORD", rootPassword));
    try (LeaseholdServer server =
        LeaseholdServer.start(
            config,
            Environment.ofProcess(),
            why -> {
              throw new AssertionError(why.line(), why.cause());
            })) {
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientPort()).usePlaintext().build();
      try {
        client.accept(channel);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static long put(Channel channel) {
    return KVGrpc.newBlockingStub(channel).put(putRequest("a").build()).getHeader().getRevision();
  }

  private static void assertOnlyRootMayWrite(Channel channel, long revision) {
    assertThatThrownBy(() -> put(channel)).hasMessageContaining("user name is empty");
    String token =
        AuthGrpc.newBlockingStub(channel)
            .authenticate(
                AuthenticateRequest.newBuilder().setName("root").setPassword("first").build())
            .getToken();
    assertThat(put(ClientInterceptors.intercept(channel, ClientStream.header("token", token))))
        .isEqualTo(revision);
  }

  @Test
  void rootPasswordEnablesAuthenticationBeforeTheFirstRequestAndLaterChangesNothing()
      throws Exception {
    run("first", channel -> assertOnlyRootMayWrite(channel, 2));
    run("second", channel -> assertOnlyRootMayWrite(channel, 3));
  }

  @Test
  void rootPasswordIsRefusedByAClusterThatIsInUseWithoutAuthentication() throws Exception {
    run("", channel -> assertThat(put(channel)).isEqualTo(2));
    assertThatThrownBy(() -> run("late", channel -> {}))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("ETCD_ROOT_PASSWORD: the cluster is already in use");
    run("", channel -> assertThat(put(channel)).isEqualTo(3));
  }
}
