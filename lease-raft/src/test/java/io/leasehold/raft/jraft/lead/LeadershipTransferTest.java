package io.leasehold.raft.jraft.lead;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import io.leasehold.raft.jraft.FakeNode;
import io.leasehold.raft.jraft.FakeReplicatorGroup;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LeadershipTransferTest {
  private static final int LONG_MILLIS = 3_600_000;
  private static final long APPLIED = 100;
  private static final PeerId FIRST = new PeerId("127.0.0.1", 1);
  private static final PeerId SECOND = new PeerId("127.0.0.1", 2);

  @AutoClose("shutdownNow")
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);

  private final FakeReplicatorGroup group = new FakeReplicatorGroup();
  private final FakeNode fake = new FakeNode();

  @Test
  void followerThatIsDownIsNotChosen() {
    assertThat(transfer().start(List.of(FIRST, SECOND))).isTrue();
    group.nextAnswer().run(new Status(RaftError.EHOSTDOWN, "a test says so"));
    assertThat(fake.asked).isEmpty();
    answer(true, APPLIED - 50);
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + SECOND);
  }

  @Test
  void followerThatDoesNotAnswerIsNotWaitedForLong() {
    transfer().start(List.of(FIRST, SECOND));
    group.nextAnswer();
    answer(true, APPLIED - 50);
    assertThat(fake.asked).isEmpty();
    timer.getQueue().element().run(); // as if the time were over
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + SECOND);
  }

  @Test
  void longestLogIsChosenEvenIfTheHeartbeatOvertookEntries() {
    transfer().start(List.of(FIRST, SECOND));
    answer(false, APPLIED - 1);
    answer(true, APPLIED - 2);
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + FIRST);
  }

  @Test
  void firstUpToDateFollowerIsChosenOnce() {
    transfer().start(List.of(FIRST, SECOND));
    answer(true, APPLIED);
    answer(true, APPLIED + 1);
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + FIRST);
  }

  @Test
  void leadershipStaysWhereItIsWhenEveryFollowerIsDown() {
    transfer().start(List.of(FIRST));
    group.nextAnswer().run(new Status(RaftError.EHOSTDOWN, "a test says so"));
    assertThat(fake.asked).isEmpty();
  }

  @Test
  void memberThatDoesNotLeadTransfersNothing() {
    fake.isLeader = false;
    assertThat(transfer().start(List.of(FIRST))).isFalse();
    assertThat(group.sent()).isEmpty();
  }

  private LeadershipTransfer transfer() {
    LeadershipTransfer transfer =
        new LeadershipTransfer(fake::node, Runnable::run, timer, LONG_MILLIS, () -> APPLIED);
    transfer.setReplicators(group.replicators());
    return transfer;
  }

  private void answer(boolean success, long lastLogIndex) {
    RpcResponseClosure<AppendEntriesResponse> answer = group.nextAnswer();
    answer.setResponse(
        AppendEntriesResponse.newBuilder()
            .setTerm(1)
            .setSuccess(success)
            .setLastLogIndex(lastLogIndex)
            .build());
    answer.run(Status.OK());
  }
}
