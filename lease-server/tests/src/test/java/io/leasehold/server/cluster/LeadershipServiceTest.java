package io.leasehold.server.cluster;

import static io.leasehold.server.fake.LeaseCalls.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.Status.Code;
import io.leasehold.api.authpb.Permission;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.TransferLeadershipRequest;
import io.leasehold.api.v1.TransferLeadershipResponse;
import io.leasehold.server.fake.TestCluster;
import io.leasehold.server.fake.Users;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that leadership can be transferred through any member, and only from the leader that the
 * caller expects.
 */
final class LeadershipServiceTest {
  @AutoClose private final TestCluster cluster = TestCluster.start("n1", "n2", "n3");

  private static TransferLeadershipResponse transfer(Channel channel, String to, long term) {
    return LeadershipGrpc.newBlockingStub(channel)
        .withDeadlineAfter(20, TimeUnit.SECONDS)
        .transfer(TransferLeadershipRequest.newBuilder().setTo(to).setTerm(term).build());
  }

  private long term() {
    return cluster.replica("n2").leadership().term();
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2", "n3"})
  void anyMemberAcceptsATransferRequest(String asked) {
    assertThat(transfer(cluster.channel(asked), "n3", term()).hasHeader()).isTrue();
    assertThat(cluster.replica(asked).leadership().leader()).isEqualTo("n3");
  }

  @Test
  void transferForAStaleTermIsRejected() {
    long before = term();
    cluster.elect("n2");
    for (String asked : new String[] {"n1", "n2"}) {
      assertRefused(
          () -> transfer(cluster.channel(asked), "n3", before),
          Code.FAILED_PRECONDITION,
          "leasehold: the leader has changed since; look again before you move the leadership");
    }
    assertRefused(
        () -> transfer(cluster.channel("n1"), "n4", term()),
        Code.FAILED_PRECONDITION,
        "etcdserver: bad leader transferee");
    assertThat(cluster.replica("n1").leadership().leader()).isEqualTo("n2");
  }

  @Test
  void transferNeedsAnAdministratorWhenAuthIsEnabled() {
    Users users = new Users(cluster);
    users.add("ann", Permission.Type.READWRITE, "a/");
    users.enable();
    assertRefused(
        () -> transfer(users.as("ann", "n2"), "n2", term()),
        Code.PERMISSION_DENIED,
        "etcdserver: permission denied");
    assertThat(transfer(users.as(Users.ROOT, "n2"), "n2", term()).hasHeader()).isTrue();
  }
}
