package io.leasehold.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.proto.v1.CommandBatch;
import io.leasehold.raft.proto.v1.CommandRefusals;
import io.leasehold.server.fake.FakeCall;
import io.leasehold.server.fake.StubLeader;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how a leader deduplicates forwarded commands. */
final class CommandDeduplicatorTest {
  private static final long TERM = 3;

  private final CommandDeduplicator commands = new CommandDeduplicator();
  private final List<Long> appended = new ArrayList<>();
  private final Stream first = new Stream();
  private final Stream second = new Stream();

  private static LoggedCommand command(long start, long number) {
    return new LoggedCommand(
        new RequestId(7, start, number), ClientIdentity.NONE, new Command.Grant(number, 1000));
  }

  /** Sends commands of one process, and returns the numbers of those that are to be appended. */
  private List<Long> send(Stream on, long start, long oldest, long... numbers) {
    List<LoggedCommand> sent =
        LongStream.of(numbers).mapToObj(number -> command(start, number)).toList();
    CommandBatch batch =
        CommandBatch.newBuilder()
            .setTerm(TERM)
            .setCommands(ByteString.copyFrom(EntryCodec.encode(sent)))
            .setOldestRequest(oldest)
            .build();
    appended.clear();
    commands.append(batch, on.queue, new Appending());
    return List.copyOf(appended);
  }

  @Test
  void duplicateCommandIsSkipped() {
    assertThat(send(first, 1, 5, 5, 6)).containsExactly(5L, 6L);
    assertThat(send(second, 1, 5, 5, 6, 7)).containsExactly(7L);
    assertThat(send(first, 1, 5, 7)).isEmpty();
  }

  @Test
  void delayedCommandOfADecidedRequestIsSkipped() {
    assertThat(send(second, 1, 9, 9)).containsExactly(9L);
    assertThat(send(first, 1, 5, 8)).isEmpty();
  }

  @Test
  void rejectedCommandMayBeResent() {
    assertThat(send(first, 1, 5, 5, 6)).containsExactly(5L, 6L);
    commands.refused(command(1, 5).request(), Rejection.OVERLOADED);
    assertThat(send(first, 1, 5, 5, 6)).containsExactly(5L);
  }

  @Test
  void rejectionsAreSentOnTheMembersLatestStream() {
    send(first, 1, 5, 5, 6);
    send(second, 1, 5, 5, 6);
    commands.refused(command(1, 5).request(), Rejection.NOT_LEADER);
    commands.refused(command(1, 6).request(), Rejection.NO_SPACE);
    assertThat(first.sent).isEmpty();
    assertThat(second.sent)
        .containsExactly(
            CommandRefusals.newBuilder().addNotNow(5).build(),
            CommandRefusals.newBuilder().addNoSpace(6).build());
  }

  /** A member of 0.6 knows only the first list, and would wait for its deadline without it. */
  @Test
  void lackOfMemoryIsAlsoSentAsLackOfSpace() {
    send(first, 1, 5, 5);
    commands.refused(command(1, 5).request(), Rejection.NO_LEASE_MEMORY);
    assertThat(first.sent)
        .containsExactly(CommandRefusals.newBuilder().addNoSpace(5).addNoLeaseMemory(5).build());
  }

  @Test
  void eachProcessOfAMemberHasItsOwnSequence() {
    assertThat(send(first, 1, 1, 1, 2)).containsExactly(1L, 2L);
    assertThat(send(second, 2, 1, 1, 2)).containsExactly(1L, 2L);
    assertThat(send(first, 1, 1, 1, 3)).containsExactly(3L);
  }

  @Test
  void commandsThatCannotBeReadAreNotAppended() {
    CommandBatch batch =
        CommandBatch.newBuilder().setCommands(ByteString.copyFrom(new byte[] {-1, 1})).build();
    commands.append(batch, first.queue, new Appending());
    assertThat(appended).isEmpty();
  }

  /** Takes all commands. */
  private final class Appending implements StubLeader {
    @Override
    public void append(LoggedCommand command, long term) {
      assertThat(term).isEqualTo(TERM);
      appended.add(command.request().number());
    }
  }

  /** The way back to a member. */
  private static final class Stream extends FakeCall<CommandRefusals> {
    private final List<CommandRefusals> sent = new ArrayList<>();
    private final AnswerQueue<CommandRefusals> queue = new AnswerQueue<>(this, Runnable::run);

    @Override
    public void onNext(CommandRefusals refusals) {
      sent.add(refusals);
    }
  }
}
