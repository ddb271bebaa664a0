package io.leasehold.raft.jraft.lead;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.jraft.FakeNode;
import io.leasehold.raft.jraft.FakeReplicatorGroup;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.leaderlease.LeaderLease;
import io.leasehold.raft.leaderlease.LeaderStickiness;
import io.leasehold.raft.leaderlease.VoteWindow;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LeadershipTransferTest {
  private static final int LONG_MILLIS = 3_600_000;
  private static final long LAST = 100;
  private static final PeerId FIRST = new PeerId("127.0.0.1", 1);
  private static final PeerId SECOND = new PeerId("127.0.0.1", 2);

  @AutoClose("shutdownNow")
  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(0, task -> null);

  private final FakeReplicatorGroup group = new FakeReplicatorGroup();
  private final FakeNode fake = new FakeNode();
  private long lastIndex = LAST;
  private boolean canAppend = true;
  private CompletableFuture<?> hold;

  @Test
  void followerThatIsDownIsNotChosen() {
    assertThat(transfer().start(List.of(FIRST, SECOND))).isTrue();
    group.nextAnswer().run(new Status(RaftError.EHOSTDOWN, "a test says so"));
    answer(LAST + 1);
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + SECOND);
  }

  @Test
  void firstFollowerWithTheNewEntryIsChosenOnce() {
    transfer().start(List.of(FIRST, SECOND));
    answer(LAST + 1);
    answer(LAST + 1);
    runTimers();
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + FIRST);
  }

  @Test
  void proposalsWaitWhileTheSuccessorCatchesUp() {
    transfer().start(List.of(FIRST, SECOND));
    lastIndex += 5;

    answer(LAST + 1);
    assertThat(hold).isNotDone();
    assertThat(fake.asked).isEmpty();
    answer(lastIndex);

    assertThat(hold).isDone();
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + SECOND);
  }

  @Test
  void followerThatHasTheNewEntryOnlyInMemoryIsNotChosen() {
    transfer().start(List.of(FIRST));
    answer(LAST);
    runTimers();
    assertThat(fake.asked).isEmpty();
  }

  @Test
  void oneFollowerIsNotEnoughIfAMajorityIsNeeded() {
    transfer().start(List.of(FIRST, SECOND), 2);
    answer(LAST + 1);
    answer(LAST);
    runTimers();
    assertThat(fake.asked).isEmpty();
  }

  @Test
  void leaderThatCannotAppendChoosesAFollowerWithItsWholeLog() {
    canAppend = false;
    transfer().start(List.of(FIRST, SECOND));
    answer(LAST - 1);
    answer(LAST);
    runTimers();
    assertThat(fake.asked).containsExactly("transferLeadershipTo " + SECOND);
  }

  @Test
  void memberThatDoesNotLeadTransfersNothing() {
    fake.isLeader = false;
    assertThat(transfer().start(List.of(FIRST))).isFalse();
    assertThat(group.sent()).isEmpty();
  }

  @Test
  @Timeout(60)
  void resigningEndsWhenTheOtherMembersHaveStopped() {
    group.version = ClusterVersion.NONE;
    LeadershipTracker tracker =
        new LeadershipTracker(
            "own",
            new LeaderLease(() -> 0, () -> 0, true, new VoteWindow(1000)),
            new LeaderStickiness(() -> 0, 0),
            () -> 0,
            () -> true,
            List::of,
            Replicators.beforeStart(),
            Runnable::run,
            timer,
            LONG_MILLIS);
    transfer().resign(List.of(FIRST, SECOND), tracker, Duration.ofMillis(LONG_MILLIS));
    answer(LAST + 1);
    runTimers();
    assertThat(fake.asked).isEmpty();
  }

  private LeadershipTransfer transfer() {
    return new LeadershipTransfer(
        fake::node,
        group.replicators(),
        Runnable::run,
        timer,
        () -> LONG_MILLIS,
        () -> lastIndex,
        () -> lastIndex += canAppend ? 1 : 0,
        end -> hold = end.toCompletableFuture());
  }

  /** The timer has no thread of its own. */
  private void runTimers() {
    List.copyOf(timer.getQueue()).forEach(Runnable::run);
  }

  private void answer(long durableIndex) {
    group.durableIndex = durableIndex;
    RpcResponseClosure<AppendEntriesResponse> answer = group.nextAnswer();
    answer.setResponse(
        AppendEntriesResponse.newBuilder()
            .setTerm(1)
            .setSuccess(true)
            .setLastLogIndex(lastIndex)
            .build());
    answer.run(Status.OK());
  }
}
