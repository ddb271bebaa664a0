package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.cli.flag.Flag;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Implements the key commands: put, get, del, and those that control how much history is kept. */
final class KeyCommands {
  private KeyCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "put",
            "<key> [value]",
            "Writes a key; reads the value from standard input if none is given",
            KeyCommands::put,
            KeyRequests.PUT_FLAGS),
        CliCommand.of(
            "get", "<key> [range_end]", "Reads keys", KeyCommands::get, KeyRequests.GET_FLAGS),
        CliCommand.of(
            "del",
            "<key> [range_end]",
            "Deletes keys and prints how many were deleted",
            KeyCommands::delete,
            KeyRequests.DELETE_FLAGS),
        CliCommand.of(
            "compaction",
            "<revision>",
            "Compacts the history before a revision",
            KeyCommands::compact,
            Flag.toggle("physical", "wait until the old revisions are physically removed")));
  }

  private static void put(Invocation call) throws InterruptedException {
    call.print(
        call.printer()
            .put(
                call.change(
                    KVGrpc.getPutMethod(),
                    KeyRequests.put(call.flags(), () -> all(call.terminal().in())))));
  }

  private static ByteString all(InputStream in) {
    try {
      return ByteString.readFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void get(Invocation call) throws InterruptedException {
    RangeRequest request = KeyRequests.get(call.flags());
    RangeResponse answer = call.ask(KVGrpc.getRangeMethod(), request);
    call.print(
        request.getCountOnly() ? call.printer().counted(answer) : call.printer().found(answer));
  }

  private static void delete(Invocation call) throws InterruptedException {
    call.print(
        call.printer()
            .deleted(call.change(KVGrpc.getDeleteRangeMethod(), KeyRequests.delete(call.flags()))));
  }

  private static void compact(Invocation call) throws InterruptedException {
    String revision = call.argument("compaction command needs 1 argument");
    long number = Numbers.decimal(revision, "revision", ExitCode.FAILED);
    call.change(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder()
            .setRevision(number)
            .setPhysical(call.flags().isSet("physical"))
            .build());
    call.print("compacted revision " + number + "\n");
  }
}
