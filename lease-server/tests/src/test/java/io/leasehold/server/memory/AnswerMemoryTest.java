package io.leasehold.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.server.memory.AnswerMemory.Kind;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AnswerMemoryTest {
  private static final int POOL = 1 << 20;

  private final ArrayDeque<Runnable> grants = new ArrayDeque<>();
  private long nowNanos;
  private final AnswerMemory memory =
      new AnswerMemory(
          new MemoryPlan(8L * POOL), () -> nowNanos, grants::add, new SimpleMeterRegistry());

  private final class Client implements CallTransport {
    final AnswerShare share;
    long received;
    int retries;
    boolean isAborted;

    Client(Kind kind) {
      share = memory.open(kind, this);
    }

    boolean send(long bytes) {
      boolean hasRoom = share.reserveNext(bytes, () -> retries++);
      if (hasRoom) {
        share.wrote(bytes);
      }
      return hasRoom;
    }

    void readAll() {
      share.flushed(share.written());
      runGrants();
    }

    @Override
    public Executor loop() {
      return Runnable::run;
    }

    @Override
    public long progress() {
      return received;
    }

    @Override
    public void abort(boolean isRepeatable) {
      isAborted = true;
    }
  }

  private void runGrants() {
    while (!grants.isEmpty()) {
      grants.remove().run();
    }
  }

  private void pass(int seconds, Runnable eachSecond) {
    for (int i = 0; i < seconds; i++) {
      nowNanos += 1_000_000_000;
      eachSecond.run();
      memory.check();
      runGrants();
    }
  }

  @Test
  void largeAnswerLeavesRoomForSmallOnesAndOtherKinds() {
    assertThat(new Client(Kind.READ).share.reserve(2 * POOL)).isTrue();
    assertThat(new Client(Kind.READ).share.reserve(SmallSizes.ANSWER_BYTES + 1)).isFalse();
    assertThat(
            Stream.generate(() -> new Client(Kind.READ))
                .limit(10)
                .filter(client -> client.share.reserve(SmallSizes.ANSWER_BYTES)))
        .hasSize(4);
    assertThat(new Client(Kind.READ).share.reserve(AnswerShare.FREE_BYTES)).isTrue();
    assertThat(new Client(Kind.WATCH).send(POOL)).isTrue();
  }

  @Test
  void appliedWriteMayExceedItsEstimate() {
    assertThat(new Client(Kind.WRITE).share.reserve(POOL / 2)).isTrue();
    assertThat(new Client(Kind.WRITE).share.reserve(POOL / 2)).isFalse();
    assertThat(new Client(Kind.WRITE).share.admit(POOL / 2)).isTrue();
    assertThat(new Client(Kind.WRITE).share.admit(POOL / 2)).isFalse();
  }

  @Test
  void callIsAbortedOnlyWithoutProgressAndWhileItsMemoryIsNeeded() {
    Client slow = new Client(Kind.WATCH);
    Client idle = new Client(Kind.WATCH);
    assertThat(slow.send(POOL / 2) && idle.send(POOL / 2)).isTrue();
    pass(100, () -> slow.received++);
    assertThat(idle.isAborted).isFalse();

    assertThat(new Client(Kind.WATCH).send(POOL)).isFalse();
    pass(100, () -> slow.received++);
    assertThat(idle.isAborted).isTrue();
    assertThat(slow.isAborted).isFalse();
  }

  @Test
  void fastStreamGoesFirstAndAnUnusedGrantExpires() {
    Client slow = new Client(Kind.WATCH);
    Client fast = new Client(Kind.WATCH);
    Client holder = new Client(Kind.WATCH);
    assertThat(slow.send(POOL)).isTrue();
    pass(1, () -> {});
    slow.readAll();
    assertThat(List.of(holder.send(POOL), slow.send(POOL), fast.send(POOL)))
        .containsExactly(true, false, false);

    holder.readAll();
    assertThat(List.of(fast.retries, slow.retries)).containsExactly(1, 0);
    pass(2, () -> {});
    assertThat(slow.retries).isOne();
    assertThat(slow.send(POOL)).isTrue();
  }
}
