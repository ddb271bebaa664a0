package io.leasehold.server;

import static io.leasehold.server.fake.KeyCalls.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.leasehold.api.etcdserverpb.AuthDisableRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthUserAddRequest;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.raft.Environment;
import io.leasehold.server.config.ServerConfig;
import io.leasehold.server.fake.ClientStream;
import io.leasehold.server.wiring.StartException;
import java.nio.file.Files;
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
  private int peerPort;
  private int lastPeerPort;

  private void run(String rootPassword, Consumer<Channel> client) throws Exception {
    ServerConfig config =
        ServerConfig.of(
            List.of(
                "--name=" + LONG_NAME,
                "--data-dir=" + directory,
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:" + peerPort,
                "--listen-metrics-urls=",
                "--bcrypt-cost=4"),
            Map.of("ETCD_ROOT_PASSWORD", rootPassword));
    lastPeerPort = config.cluster().listenPeer().port();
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
    assertThat(put(asRoot(channel))).isEqualTo(revision);
  }

  private static Channel asRoot(Channel channel) {
    String token =
        AuthGrpc.newBlockingStub(channel)
            .authenticate(
                AuthenticateRequest.newBuilder().setName("root").setPassword("first").build())
            .getToken();
    return ClientInterceptors.intercept(channel, ClientStream.header("token", token));
  }

  @Test
  void rootPasswordEnablesAuthenticationBeforeTheFirstRequestAndLaterChangesNothing()
      throws Exception {
    run("first", channel -> assertOnlyRootMayWrite(channel, 2));
    run("second", channel -> assertOnlyRootMayWrite(channel, 3));
  }

  @Test
  void rootPasswordDoesNotApplyToADirectoryThatHasRunEvenIfItHasNoKeys() throws Exception {
    run("", channel -> {});
    run("late", channel -> assertThat(put(channel)).isEqualTo(2));
  }

  @Test
  void memberRestartsAfterAuthenticationWasDisabled() throws Exception {
    run(
        "first",
        channel ->
            assertThat(
                    AuthGrpc.newBlockingStub(asRoot(channel))
                        .authDisable(AuthDisableRequest.getDefaultInstance()))
                .isNotNull());
    run("first", channel -> assertThat(put(channel)).isEqualTo(2));
  }

  @Test
  void interruptedFirstStartIsFinishedOnlyWithThePasswordThatRootHas() throws Exception {
    AuthUserAddRequest root =
        AuthUserAddRequest.newBuilder().setName("root").setPassword("first").build();
    run("", channel -> assertThat(AuthGrpc.newBlockingStub(channel).userAdd(root)).isNotNull());
    Files.createFile(directory.resolve("root-password-pending"));
    assertThatThrownBy(() -> run("other", channel -> {}))
        .isInstanceOf(StartException.class)
        .hasMessageStartingWith("ETCD_ROOT_PASSWORD: the user root already has another password");
    run("first", channel -> assertOnlyRootMayWrite(channel, 2));
  }

  private static void addLearner(Channel channel) {
    var unused =
        ClusterGrpc.newBlockingStub(channel)
            .memberAdd(
                MemberAddRequest.newBuilder()
                    .addPeerURLs("http://" + channel.authority())
                    .setIsLearner(true)
                    .build());
  }

  @Test
  void peerPortZeroIsOnlyForAClusterOfOne() throws Exception {
    run("", channel -> assertThatThrownBy(() -> addLearner(channel)).hasMessageContaining("is 0"));
    peerPort = lastPeerPort;
    run("", SingleMemberStartTest::addLearner);
    peerPort = 0;
    assertThatThrownBy(() -> run("", channel -> {}))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("has port 0, but the cluster has other members");
  }
}
