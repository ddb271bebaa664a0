package io.leasehold.server.keys;

import static io.leasehold.core.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.server.fake.FakeCluster.Commits;
import io.leasehold.server.fake.FakeReplica;
import io.leasehold.server.fake.RoutedReplicas;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import io.leasehold.server.route.RequestRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which deletions are announced, and how long that may take. The test controls the clock. */
final class TransactionProposerTest {
  private static final String MEMBER = "n1";
  private static final long SECONDS_MAX = 20;
  private static final KeyBounds WIDE = KeyBounds.prefix(ByteArray.utf8("wide/"));
  private static final TxnOp DELETION = new TxnOp.DeleteRange(WIDE, false);
  private static final TxnOp ONE_KEY =
      new TxnOp.DeleteRange(KeyBounds.single(ByteArray.utf8("wide/1")), false);

  private final AtomicLong nanos = new AtomicLong();
  @AutoClose private final RoutedReplicas replicas = new RoutedReplicas(nanos::get, MEMBER);
  private final FakeReplica replica = replicas.replica(MEMBER);
  private final RequestRouter router = replicas.router(MEMBER);
  private final TransactionProposer proposer = new TransactionProposer(replica.state(), router);

  @BeforeEach
  void putKeys() {
    List<TxnOp> puts = new ArrayList<>();
    for (int i = 0; i < TransactionProposer.KEYS_MIN; i++) {
      puts.add(new TxnOp.Put(ByteArray.utf8("wide/" + i), ByteArray.EMPTY, 0, false, false, false));
    }
    replicas.apply(MEMBER, new Command.Transact(new Transaction(List.of(), puts, List.of())));
    assertThat(replica.keysAbout(WIDE)).isEqualTo(TransactionProposer.KEYS_MIN);
  }

  @Test
  void onlyADeletionThatIsCertainToRunIsAnnounced() throws Exception {
    Comparison exists =
        new Comparison(
            KeyBounds.single(ByteArray.utf8("none")),
            Comparison.Target.VERSION,
            Comparison.Relation.GREATER,
            0,
            ByteArray.EMPTY);
    outcome(propose(new Transaction(List.of(exists), List.of(DELETION), List.of())));
    outcome(propose(new Transaction(List.of(), List.of(), List.of(DELETION))));
    assertThat(replica.readAhead()).isEmpty();
    assertThat(replica.keysAbout(WIDE)).isEqualTo(TransactionProposer.KEYS_MIN);
    outcome(propose(Transaction.of(DELETION)));
    assertThat(replica.readAhead()).containsExactly(WIDE);
    assertThat(replica.keysAbout(WIDE)).isZero();
  }

  @Test
  void deletionWithoutALeaderFailsAtTheAnnouncementsDeadline() throws Exception {
    replica.loseLeader();
    CompletableFuture<Object> deletion = propose(Transaction.of(DELETION));
    nanos.addAndGet(RequestRouter.DEADLINE_NANOS);
    assertThat(outcome(deletion)).isEqualTo(RequestFailure.NO_LEADER);
    assertThat(router.waiting()).isZero();
  }

  @Test
  void announcementAndDeletionShareOneDeadline() throws Exception {
    replicas.cluster().commits(Commits.HELD);
    CompletableFuture<Object> deletion = propose(Transaction.of(DELETION));
    nanos.addAndGet(RequestRouter.DEADLINE_NANOS / 2);
    replica.loseLeader();
    CompletableFuture<Object> later = propose(Transaction.of(ONE_KEY));
    replicas.cluster().commits(Commits.AT_ONCE);
    await().until(() -> !replica.readAhead().isEmpty() && router.waiting() == 2);
    nanos.addAndGet(RequestRouter.DEADLINE_NANOS - RequestRouter.DEADLINE_NANOS / 2);
    assertThat(outcome(deletion)).isEqualTo(RequestFailure.NO_LEADER);
    assertThat(later).as("what came later").isNotDone();
    assertThat(replica.keysAbout(WIDE)).isEqualTo(TransactionProposer.KEYS_MIN);
  }

  @Test
  void deletionIsProposedEvenIfItsAnnouncementIsLost() throws Exception {
    replicas.cluster().commits(Commits.HELD);
    CompletableFuture<Object> deletion = propose(Transaction.of(DELETION));
    replicas.elect(MEMBER); // the announcement's outcome is unknown
    replicas.cluster().commits(Commits.AT_ONCE);
    assertThat(outcome(deletion)).isInstanceOf(Outcome.Transacted.class);
    assertThat(replica.keysAbout(WIDE)).isZero();
  }

  /** Answers with the outcome or the failure. */
  private CompletableFuture<Object> propose(Transaction txn) {
    CompletableFuture<Object> answer = new CompletableFuture<>();
    proposer.propose(ClientIdentity.NONE, txn, Reply.of(answer::complete, answer::complete));
    return answer;
  }

  private static Object outcome(CompletableFuture<Object> answer) throws Exception {
    return answer.get(SECONDS_MAX, TimeUnit.SECONDS);
  }
}
