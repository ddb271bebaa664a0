package io.leasehold.server.keys;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestFailure;
import io.leasehold.server.route.RequestRouter;
import org.jspecify.annotations.Nullable;

/**
 * Proposes KV transactions to the Raft log, and makes all members prefetch the keys before a large
 * range deletion. All other writes wait while a deletion is applied, so the deletion of a wide
 * range is announced first, and every member reads the keys beforehand.
 *
 * <p>The announcement is a transaction in the log that changes nothing. Any thread.
 */
final class TransactionProposer {
  /** Minimum number of keys that justifies an extra log entry. */
  static final long KEYS_MIN = 8192;

  private final ReplicatedState state;
  private final RequestRouter router;

  TransactionProposer(ReplicatedState state, RequestRouter router) {
    this.state = state;
    this.router = router;
  }

  /** Proposes a transaction. An announcement counts against the same deadline. */
  void propose(ClientIdentity client, Transaction txn, Reply<Outcome> reply) {
    Command command = new Command.Transact(txn);
    TxnOp.DeleteRange deletion = wide(txn);
    if (deletion == null) {
      router.propose(client, command, reply);
      return;
    }
    long deadlineNanos = router.deadline();
    Runnable proposeDeletion = () -> router.propose(client, command, deadlineNanos, reply);
    router.propose(
        ClientIdentity.MEMBER,
        new Command.Transact(Transaction.announcing(deletion)),
        deadlineNanos,
        Reply.of(
            outcome -> state.whenReadAhead(deletion.range(), proposeDeletion),
            why -> {
              if (why == RequestFailure.NO_LEADER) {
                reply.failed(why); // the deadline has passed and nothing was deleted
              } else {
                // The deletion works without the announcement, and reports the failure if it
                // persists.
                proposeDeletion.run();
              }
            }));
  }

  /**
   * Returns the first deletion of a wide range, or null. Ignores transactions with comparisons: if
   * those fail, every member would read the range for nothing.
   */
  private TxnOp.@Nullable DeleteRange wide(Transaction txn) {
    if (!txn.comparisons().isEmpty()) {
      return null;
    }
    for (TxnOp operation : txn.success()) {
      if (operation instanceof TxnOp.DeleteRange deletion
          && !deletion.range().isSingle()
          && state.keysAbout(deletion.range()) >= KEYS_MIN) {
        return deletion;
      }
    }
    return null;
  }
}
