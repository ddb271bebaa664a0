package io.leasehold.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.leasehold.core.key.AnswerBudget;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.memory.SmallSizes;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ReadQueueTest {
  private static final MemoryPlan PLAN = new MemoryPlan(128 << 20);
  private static final long LARGEST = PLAN.singleReadBytes();
  private static final long MIB = 1 << 20;
  private static final long KEY_BYTES = 1024;

  private enum Result {
    OPEN,
    SENT,
    TOO_LARGE,
    TOO_MANY
  }

  private final ManualScheduler scheduler = new ManualScheduler();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final AnswerMemory answers = new AnswerMemory(PLAN, scheduler, scheduler, registry);
  private final ReadQueue queue = new ReadQueue(PLAN, scheduler, scheduler, registry);
  private final List<Read> reads = new ArrayList<>();

  private final class Read implements ReadTurn.Call, CallTransport {
    final AnswerShare share = answers.open(AnswerMemory.Kind.READ, this);
    final ArrayDeque<ReadTurn> planned = new ArrayDeque<>();
    long bytes;
    boolean isCancelled;
    Result result = Result.OPEN;

    Read(long bytes) {
      this.bytes = bytes;
      reads.add(this);
      queue.start(this, planned::add);
    }

    Read run() {
      return run(() -> {});
    }

    /** Runs the planned attempt, and an action while the attempt holds its keys. */
    Read run(Runnable meanwhile) {
      ReadTurn turn = planned.remove();
      turn.attempt(() -> read(turn, meanwhile));
      scheduler.runDue();
      return this;
    }

    private void read(ReadTurn turn, Runnable meanwhile) {
      AnswerBudget budget = turn.budget(LARGEST);
      for (long at = 0; at < bytes; at += KEY_BYTES) {
        if (!budget.take(KEY_BYTES)) {
          result = turn.waitIfCrowded() ? Result.OPEN : Result.TOO_LARGE;
          return;
        }
      }
      meanwhile.run();
      if (turn.reserveOrWait(bytes)) {
        share.wrote(bytes);
        result = Result.SENT;
      }
    }

    void receive() {
      share.end(Status.Code.OK);
      scheduler.runDue();
    }

    @Override
    public AnswerShare share() {
      return share;
    }

    @Override
    public long requestBytes() {
      return 0;
    }

    @Override
    public boolean isGivenUp() {
      return isCancelled;
    }

    @Override
    public void refuse() {
      assertThat(result).isEqualTo(Result.OPEN);
      result = Result.TOO_MANY;
    }

    @Override
    public Executor loop() {
      return Runnable::run;
    }

    @Override
    public long progress() {
      return 0;
    }

    @Override
    public void abort(boolean isRepeatable) {}
  }

  /** Calls without an answer stay open here, as they do while a client reads nothing. */
  @AfterEach
  void allMemoryIsReleased() {
    scheduler.passSeconds(ReadQueue.WAIT_SECONDS_MAX);
    reads.stream().filter(read -> read.result == Result.SENT).forEach(Read::receive);
    assertThat(registry.get("leasehold.reads.waiting").gauge().value()).isZero();
    assertThat(registry.get("leasehold.answers.unsent").tag("kind", "read").gauge().value())
        .isZero();
    new Read(PLAN.readBuildBytes() - KEY_BYTES)
        .run(() -> assertThat(new Read(MIB).run().result).isEqualTo(Result.SENT));
    scheduler.shutdownNow();
  }

  @Test
  void readAloneMayTakeAnEighthOfTheHeap() {
    assertThat(new Read(16 * MIB + 1).run().result).isEqualTo(Result.TOO_LARGE);
    assertThat(new Read(16 * MIB).run().result).isEqualTo(Result.SENT);
  }

  @Test
  void readWaitsWhileOthersBuildTheirAnswersUnlessItIsSmall() {
    Read crowded = new Read(MIB);
    new Read(PLAN.readBuildBytes())
        .run(
            () -> {
              assertThat(crowded.run().result).isEqualTo(Result.OPEN);
              assertThat(crowded.planned).isEmpty();
              assertThat(new Read(SmallSizes.ANSWER_BYTES).run().result).isEqualTo(Result.SENT);
            });
    assertThat(crowded.run().result).isEqualTo(Result.SENT);
  }

  @Test
  void readsResumeInOrderAndNewOnesDoNotPass() {
    Read holder = new Read(LARGEST).run();
    Read first = new Read(LARGEST).run();
    Read second = new Read(MIB).run();
    holder.share.end(Status.Code.OK);
    Read late = new Read(MIB).run();

    assertThat(late.result).isEqualTo(Result.OPEN);
    assertThat(second.planned).isEmpty();
    first.run().receive();
    assertThat(List.of(first, second.run(), late.run()))
        .allMatch(read -> read.result == Result.SENT);
  }

  @Test
  void oneSlowClientDoesNotDelayTheLargestRead() {
    new Read(MIB).run();
    assertThat(new Read(LARGEST).run().result).isEqualTo(Result.SENT);
  }

  @Test
  void answerThatOutgrowsItsReservationKeepsItsDeadline() {
    Read holder = new Read(LARGEST).run();
    Read growing = new Read(MIB).run();
    scheduler.passSeconds(ReadQueue.WAIT_SECONDS_MAX - 1);
    Read next = new Read(LARGEST).run();
    holder.receive();
    next.run();
    growing.bytes = 2 * MIB;

    assertThat(growing.run().result).isEqualTo(Result.OPEN);
    scheduler.passSeconds(1);
    assertThat(growing.result).isEqualTo(Result.TOO_MANY);
  }

  @Test
  void fullQueueRefusesLargeReadsAndLetsSmallOnesPass() {
    new Read(LARGEST).run();
    long room = PLAN.waitingReadBytes() / ReadQueue.CALL_BYTES;
    assertThat(Stream.generate(() -> new Read(MIB).run()).limit(room))
        .allMatch(read -> read.result == Result.OPEN);

    assertThat(new Read(MIB).run().result).isEqualTo(Result.TOO_MANY);
    assertThat(new Read(SmallSizes.ANSWER_BYTES).run().result).isEqualTo(Result.SENT);
  }

  @Test
  void singleValuesPassSlowListsAndLeaveRoomForSmallAnswers() {
    new Read(LARGEST).run();
    new Read(LARGEST).run();
    assertThat(Stream.generate(() -> new Read(MIB / 2).run().result).limit(5))
        .containsExactly(Result.SENT, Result.SENT, Result.SENT, Result.SENT, Result.OPEN);
    assertThat(new Read(SmallSizes.ANSWER_BYTES).run().result).isEqualTo(Result.SENT);
  }

  @Test
  void cancelledReadLeavesTheMiddleOfTheQueue() {
    new Read(LARGEST).run();
    new Read(LARGEST).run();
    new Read(LARGEST).run().isCancelled = true;
    scheduler.passSeconds(1);
    assertThat(registry.get("leasehold.reads.waiting").gauge().value()).isEqualTo(1);
  }

  @Test
  void cancelledOrFailedReadPassesItsTurnOn() {
    Read holder = new Read(LARGEST).run();
    Read cancelled = new Read(LARGEST).run();
    Read failing = new Read(LARGEST).run();
    Read last = new Read(LARGEST).run();
    holder.receive();

    cancelled.isCancelled = true;
    assertThat(cancelled.run().result).isEqualTo(Result.OPEN);
    Runnable fault =
        () -> {
          throw new IllegalStateException("the disk failed");
        };
    assertThatThrownBy(() -> failing.run(fault)).hasMessage("the disk failed");
    scheduler.runDue();
    assertThat(last.run().result).isEqualTo(Result.SENT);
  }
}
