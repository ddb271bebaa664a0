package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.start.StubMember;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests changes whose endpoints may belong to two clusters. */
@Timeout(60)
final class TwoClustersTest {
  @AutoClose private final StubMember own = new StubMember().acceptingAll();
  @AutoClose private final StubMember other = new StubMember().acceptingAll();

  private CommandResult runBeside(long clusterId, long leader, String line)
      throws InterruptedException {
    other.on(
        MaintenanceGrpc.getStatusMethod(),
        request ->
            StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setClusterId(clusterId))
                .setLeader(leader)
                .build());
    return CommandResult.at(own.endpoint() + "," + other.endpoint(), line.split(" ", -1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "put k v",
        "put k v --ttl=1m",
        "del k --prefix",
        "lease grant 10",
        "hand-over l --token=1",
        "alarm disarm",
        "move-leader 1",
        "member remove 1",
        "member replace stub http://127.0.0.1:1",
        "auth disable"
      })
  void aChangeIsRefused(String line) throws Exception {
    CommandResult result = runBeside(2, 1, line);

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("different clusters", own.endpoint(), other.endpoint());
  }

  @Test
  void aChangeNeedsOnlyOneClusterWithALeader() throws Exception {
    CommandResult done = new CommandResult(0, "OK\n", "");
    assertThat(runBeside(1, 1, "put k v")).isEqualTo(done);
    assertThat(runBeside(2, 0, "put k v")).as("a survivor of a restored cluster").isEqualTo(done);
    try (ServerSocket frozen = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String endpoints = own.endpoint() + ",127.0.0.1:" + frozen.getLocalPort();
      assertThat(CommandResult.at(endpoints, "put", "k", "v")).isEqualTo(done);
    }
  }
}
