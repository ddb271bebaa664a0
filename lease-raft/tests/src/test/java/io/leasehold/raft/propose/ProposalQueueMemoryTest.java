package io.leasehold.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.Command;
import io.leasehold.core.key.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ProposalQueueMemoryTest {
  private static final Command WRITE =
      new Command.Transact(new Transaction(List.of(), List.of(), List.of()));
  private static final CommandSize SMALL = new CommandSize(1, 1000);
  private static final CommandSize ABOVE_THE_LIMIT = new CommandSize(1, 1_000_000);

  @Test
  void commandAboveTheLimitLeavesTheReserve() {
    ProposalQueueMemory memory = new ProposalQueueMemory(100_000);
    assertThat(memory.tryTake(WRITE, ABOVE_THE_LIMIT)).isTrue();
    assertThat(memory.tryTake(WRITE, ABOVE_THE_LIMIT)).isFalse();

    assertThat(IntStream.range(0, 100).filter(i -> memory.tryTake(WRITE, SMALL))).hasSize(25);

    memory.release(WRITE, ABOVE_THE_LIMIT);
    assertThat(memory.taken()).isEqualTo(25_000);
  }
}
