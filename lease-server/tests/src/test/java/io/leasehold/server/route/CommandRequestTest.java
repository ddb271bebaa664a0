package io.leasehold.server.route;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.fake.StubLeader;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests large commands that wait for their turn. */
final class CommandRequestTest {
  private static final Outcome OUTCOME = new Outcome.Granted(1, 1_000);

  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas("n2", "n1");
  private final PendingCommands pending = new PendingCommands(9, 1);
  private final RequestRouter router = replicas.startRouter("n1", pending, name -> new Remote());
  private final List<LoggedCommand> sent = new CopyOnWriteArrayList<>();
  private final List<RequestFailure> failures = new CopyOnWriteArrayList<>();
  private Runnable afterSecondCommand = () -> {};

  @Test
  void commandIsSentIfItsTurnComesJustBeforeItsDeadlineIsExtended() {
    // The second and the third command are sent in one go.
    afterSecondCommand = () -> replicas.advance(RequestRouter.DEADLINE_NANOS);
    put(32 << 20);
    put(1 << 20);
    put(1 << 20);
    assertThat(sent).hasSize(1);

    pending.applied(0, List.copyOf(sent), List.of(OUTCOME));

    await().until(() -> sent.size() + failures.size() >= 3);
    assertThat(failures).isEmpty();
  }

  @Test
  void smallCommandsDoNotUseUpTheShareOfLargeOnes() {
    int puts = 0;
    while (sent.size() == puts) {
      put(3_900);
      puts++;
    }
    // This makes room for the one that waits, and for one more.
    pending.applied(0, List.copyOf(sent.subList(0, 2)), List.of(OUTCOME, OUTCOME));
    int smallPuts = puts;
    await().until(() -> sent.size() == smallPuts);

    put(5_000);

    assertThat(sent.size()).isEqualTo(smallPuts + 1);
  }

  private void put(int bytes) {
    TxnOp put =
        new TxnOp.Put(ByteArray.utf8("k"), ByteArray.wrap(new byte[bytes]), 0, false, false, false);
    router.propose(
        ClientIdentity.NONE,
        new Command.Transact(Transaction.of(put)),
        Reply.of(outcome -> {}, failures::add));
  }

  private final class Remote implements StubLeader {
    @Override
    public void append(LoggedCommand command, long term) {
      sent.add(command);
      if (sent.size() == 2) {
        afterSecondCommand.run();
      }
    }
  }
}
