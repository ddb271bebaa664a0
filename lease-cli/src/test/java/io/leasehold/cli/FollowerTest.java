package io.leasehold.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DefragmentResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.cli.start.StubMember;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests commands against a follower that has no leases. */
@Timeout(60)
final class FollowerTest {
  private static final long SELF = 2;
  private static final long LEADER = 1;

  private final AtomicLong leader = new AtomicLong(LEADER);
  private final AtomicInteger defragmented = new AtomicInteger();
  private final StubMember member =
      new StubMember()
          .on(
              MaintenanceGrpc.getStatusMethod(),
              request ->
                  StatusResponse.newBuilder()
                      .setHeader(ResponseHeader.newBuilder().setMemberId(SELF))
                      .setLeader(leader.get())
                      .build())
          .on(
              MaintenanceGrpc.getDefragmentMethod(),
              request -> {
                defragmented.incrementAndGet();
                return DefragmentResponse.getDefaultInstance();
              })
          .on(
              ClusterGrpc.getMemberListMethod(),
              request ->
                  MemberListResponse.newBuilder()
                      .addMembers(
                          Member.newBuilder().setID(LEADER).addClientURLs("http://leader:2379"))
                      .build())
          .on(LeaseGrpc.getLeaseLeasesMethod(), request -> LeaseLeasesResponse.getDefaultInstance())
          .on(
              LeaseGrpc.getLeaseKeepAliveMethod(),
              request -> LeaseKeepAliveResponse.newBuilder().setID(request.getID()).build());

  @AfterEach
  void stop() {
    member.close();
  }

  private CommandResult run(String... words) throws InterruptedException {
    return CommandResult.at(member.endpoint(), words);
  }

  @Test
  void topNamesALeaderThatItDoesNotShow() throws Exception {
    CommandResult led = run("top", "--once");
    assertThat(led.code()).as(led.err()).isZero();
    assertThat(led.out()).contains("1 of 1 members answer, leader http://leader:2379\n");

    leader.set(0);
    CommandResult unled = run("top", "--once");
    assertThat(unled.code()).isEqualTo(1);
    assertThat(unled.out()).contains("leader none\n");
    assertThat(unled.err()).isEqualTo("Error: no member leads\n");
  }

  @Test
  void aLeaseThatIsGoneCannotBeKeptAlive() throws Exception {
    assertThat(run("lease", "keep-alive", "1234"))
        .isEqualTo(new CommandResult(2, "lease 0000000000001234 expired or revoked.\n", ""));
    assertThat(run("lease", "keep-alive", "--once", "1234").code()).isEqualTo(2);
  }

  @Test
  void eachMemberIsDefragmentedThoughAnotherIsDown() throws Exception {
    String done = "Finished defragmenting etcd member[" + member.endpoint() + "]\n";
    assertThat(run("defrag")).isEqualTo(new CommandResult(0, done, ""));
    CommandResult one = run("defrag", "--endpoints=127.0.0.1:1," + member.endpoint());
    assertThat(one.code()).isEqualTo(1);
    assertThat(one.out()).isEqualTo(done);
    assertThat(one.err())
        .isEqualTo("Failed to defragment etcd member[127.0.0.1:1] (Connection refused)\n");
    assertThat(defragmented).hasValue(2);
  }
}
