package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.v1.HandOverRequest;
import io.leasehold.api.v1.HandOverResponse;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.wire.FailoverClient.Repeat;

/** Implements {@code hand-over}, which asks the holder of a lock or leadership to release it. */
final class HandOverCommand {
  private HandOverCommand() {}

  static CliCommand command() {
    return CliCommand.of(
        "hand-over",
        "<name>",
        "Asks the holder of a lock or the leader of an election to release it",
        HandOverCommand::run,
        Flag.text(
            "to",
            "",
            "name, proposal or lease ID of the waiter that should become the next holder"),
        Flag.seconds(
            "within",
            "",
            "time that the holder has to release, such as 30s; otherwise its lease expires"
                + " and it loses all locks on that lease"),
        Flag.text(
            "reason", "", "reason to show to the holder, and in leasectl why and leasectl events"),
        Flag.number("token", "", "ask only the holder with this fencing token"));
  }

  private static void run(Invocation call) throws InterruptedException {
    Flags flags = call.flags();
    String name = call.argument("hand-over command needs the name of a lock or election");
    HandOverRequest request =
        HandOverRequest.newBuilder()
            .setName(ByteString.copyFromUtf8(name))
            .setTo(flags.text("to"))
            .setReason(flags.text("reason"))
            .setToken(flags.has("token") ? positive("token", flags.number("token")) : 0)
            .setWithinMillis(
                flags.has("within") ? positive("within", flags.duration("within").toMillis()) : 0)
            .build();
    call.wire().requireOneCluster();
    // Without a token, a second attempt could hit the next holder.
    Repeat repeat = flags.has("token") ? Repeat.SAFE : Repeat.NEVER;
    HandOverResponse answer = call.sendToLeasehold(LocksGrpc.getHandOverMethod(), request, repeat);
    call.printResponse(answer, InsightCommands.printer(call).handOver(request, answer));
    if (!answer.getIsTold()) {
      call.note(
          "Warning: the holder cannot be told, so it will not release because of this request. It"
              + " uses etcd's client, or a call without a stream.");
    }
  }

  private static long positive(String flag, long value) {
    if (value <= 0) {
      throw CommandException.badArguments("--" + flag + " must be greater than zero");
    }
    return value;
  }
}
