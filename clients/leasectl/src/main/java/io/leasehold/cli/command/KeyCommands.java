package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Implements the key commands: put, get, del, and those that control how much history is kept. */
final class KeyCommands {
  /** Not among the flags of a put in a transaction, which cannot grant a lease. */
  private static final Flag TTL =
      Flag.seconds("ttl", "", "delete the key after this time: seconds, or a duration such as 1h");

  private KeyCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "put",
            "<key> [value]",
            "Writes a key; reads the value from standard input if none is given",
            KeyCommands::put,
            Stream.concat(Stream.of(KeyRequests.PUT_FLAGS), Stream.of(TTL)).toArray(Flag[]::new)),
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
    Optional<Duration> ttl = ttl(call.flags());
    PutRequest request = KeyRequests.put(call.flags(), () -> all(call.terminal().in()));
    PutResponse response =
        ttl.isPresent()
            ? call.wire().put(request, ttl.get())
            : call.change(KVGrpc.getPutMethod(), request);
    call.print(call.printer().put(response));
  }

  private static Optional<Duration> ttl(Flags flags) {
    if (!flags.has("ttl")) {
      return Optional.empty();
    } else if (flags.has("lease") || flags.isSet("ignore-lease")) {
      throw CommandException.badArguments(
          "--ttl gives the key a lease of its own, so it cannot be used with --lease or --ignore-lease");
    } else if (flags.duration("ttl").isZero()) {
      throw CommandException.badArguments("--ttl must be greater than zero");
    }
    return Optional.of(flags.duration("ttl"));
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
