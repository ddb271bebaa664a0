package io.leasehold.raft.propose;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import java.util.List;

/**
 * Estimates how much of a log entry a command takes.
 *
 * @param weight 1, and more for commands with many IDs or operations, which are batches already
 * @param bytes its size in the entry
 */
public record CommandSize(int weight, int bytes) {
  private static final int COMMAND_BYTES = 32;
  private static final int REQUEST_BYTES = 24;
  private static final int ID_BYTES = 16;
  private static final int PARTS_PER_WEIGHT = 64;

  /** Commands with one ID, which are most. */
  private static final CommandSize ONE_ID = ofIds(1);

  public static CommandSize of(LoggedCommand logged) {
    CommandSize size = of(logged.command());
    ClientIdentity client = logged.client();
    int more =
        (logged.request().equals(RequestId.NONE) ? 0 : REQUEST_BYTES)
            + client.user().length()
            + client.address().length();
    return more == 0 ? size : new CommandSize(size.weight(), size.bytes() + more);
  }

  public static CommandSize of(Command command) {
    return switch (command.type()) {
      case REVOKE -> ofIds(((Command.Revoke) command).leaseIds().size());
      case CHECKPOINT -> ofIds(((Command.Checkpoint) command).leaseIds().size());
      case ACQUIRE -> {
        Command.Acquire acquire = (Command.Acquire) command;
        Command.Grant grant = acquire.grant();
        int holderBytes = grant == null ? 0 : grant.description().length();
        yield new CommandSize(
            1,
            3 * COMMAND_BYTES
                + acquire.rule().name().length()
                + acquire.value().length()
                + holderBytes);
      }
      case GRANT ->
          new CommandSize(1, ONE_ID.bytes() + ((Command.Grant) command).description().length());
      case RELEASE ->
          new CommandSize(1, 2 * COMMAND_BYTES + ((Command.Release) command).key().length());
      case HAND_OVER -> {
        Command.HandOver ask = (Command.HandOver) command;
        yield new CommandSize(
            1, 2 * COMMAND_BYTES + ask.name().length() + 3 * ask.reason().length());
      }
      case STOP_RENEWALS ->
          new CommandSize(1, 2 * COMMAND_BYTES + ((Command.StopRenewals) command).key().length());
      case TRANSACT -> {
        Command.Transact transact = (Command.Transact) command;
        yield new CommandSize(
            1 + parts(transact.txn()) / PARTS_PER_WEIGHT, COMMAND_BYTES + bytes(transact.txn()));
      }
      case REGISTER_MEMBER,
          CHANGE_MEMBERS,
          COMPACT,
          SET_ALARM,
          CHANGE_AUTH,
          COMPLETE_RESTORE,
          BIND_INCARNATION,
          SET_CLUSTER_VERSION,
          NO_OP ->
          ONE_ID;
    };
  }

  private static CommandSize ofIds(int ids) {
    return new CommandSize(1 + ids / PARTS_PER_WEIGHT, COMMAND_BYTES + ID_BYTES * ids);
  }

  private static int parts(Transaction txn) {
    return txn.comparisons().size() + parts(txn.success()) + parts(txn.failure());
  }

  private static int parts(List<TxnOp> ops) {
    int parts = 0;
    for (TxnOp op : ops) {
      parts +=
          switch (op.type()) {
            case NESTED -> 1 + parts(((TxnOp.Nested) op).txn());
            case RANGE, PUT, DELETE_RANGE -> 1;
          };
    }
    return parts;
  }

  private static int bytes(Transaction txn) {
    int bytes = 0;
    for (Comparison comparison : txn.comparisons()) {
      bytes += COMMAND_BYTES + bytes(comparison.range()) + comparison.value().length();
    }
    return bytes + bytes(txn.success()) + bytes(txn.failure());
  }

  private static int bytes(List<TxnOp> ops) {
    int bytes = 0;
    for (TxnOp op : ops) {
      bytes += COMMAND_BYTES + bytes(op);
    }
    return bytes;
  }

  private static int bytes(TxnOp op) {
    return switch (op.type()) {
      case PUT -> {
        TxnOp.Put put = (TxnOp.Put) op;
        yield put.key().length() + put.value().length();
      }
      case RANGE -> bytes(((TxnOp.Range) op).query().range());
      case DELETE_RANGE -> bytes(((TxnOp.DeleteRange) op).range());
      case NESTED -> bytes(((TxnOp.Nested) op).txn());
    };
  }

  private static int bytes(KeyBounds range) {
    return range.first().length() + (range.end() == null ? 0 : range.end().length());
  }
}
