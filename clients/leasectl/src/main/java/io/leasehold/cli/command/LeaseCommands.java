package io.leasehold.cli.command;

import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.GoText;
import io.leasehold.cli.output.Printer;
import io.leasehold.cli.wire.WireException;
import java.time.Duration;
import java.util.List;

/** Implements the {@code lease} commands. */
final class LeaseCommands {

  /** Three renewals per TTL, so that two may fail. */
  private static final int RENEWALS_PER_TTL = 3;

  private LeaseCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "lease grant", "<ttl>", "Grants a lease with a TTL in seconds", LeaseCommands::grant),
        CliCommand.of(
            "lease revoke",
            "<leaseID>",
            "Revokes a lease and deletes its keys",
            LeaseCommands::revoke),
        CliCommand.of(
            "lease timetolive",
            "<leaseID>",
            "Shows a lease's remaining TTL",
            LeaseCommands::timeToLive,
            Flag.toggle("keys", "list the attached keys")),
        CliCommand.of(
            "lease list",
            "",
            "Lists all leases",
            LeaseCommands::list,
            Flag.toggle(
                "holders",
                "show holders and remaining TTLs for the 100,000 leases that expire soonest")),
        CliCommand.ending(
            "lease keep-alive",
            "<leaseID>",
            "Keeps a lease alive",
            LeaseCommands::keepAlive,
            Flag.toggle("once", "renew the lease once and exit")));
  }

  private static void grant(Invocation call) throws InterruptedException {
    String ttl = call.argument("lease grant command needs TTL argument");
    long seconds = Numbers.decimal(ttl, "TTL", ExitCode.BAD_ARGUMENTS);
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
    call.wire().requireOneCluster();
    try {
      // If the response is lost, the lease simply expires.
      call.print(call.printer().granted(call.ask(LeaseGrpc.getLeaseGrantMethod(), request)));
    } catch (WireException e) {
      throw CommandException.failed("failed to grant lease (" + call.explain(e) + ")");
    }
  }

  private static long leaseId(Invocation call, String command) {
    String id = call.argument(command + " command needs lease ID as argument");
    return Numbers.leaseId(id);
  }

  private static void revoke(Invocation call) throws InterruptedException {
    long id = leaseId(call, "lease revoke");
    LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
    try {
      call.print(
          call.printer().revoked(id, call.change(LeaseGrpc.getLeaseRevokeMethod(), request)));
    } catch (WireException e) {
      throw CommandException.failed("failed to revoke lease (" + call.explain(e) + ")");
    }
  }

  private static void timeToLive(Invocation call) throws InterruptedException {
    boolean withKeys = call.flags().isSet("keys");
    LeaseTimeToLiveRequest request =
        LeaseTimeToLiveRequest.newBuilder()
            .setID(leaseId(call, "lease timetolive"))
            .setKeys(withKeys)
            .build();
    call.print(
        call.printer()
            .timeToLive(call.ask(LeaseGrpc.getLeaseTimeToLiveMethod(), request), withKeys));
  }

  private static void list(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "lease list command takes no arguments");
    if (call.flags().isSet("holders")) {
      InsightCommands.leases(call);
      return;
    }
    call.print(
        call.printer()
            .leases(
                call.ask(
                    LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())));
  }

  private static int keepAlive(Invocation call) throws InterruptedException {
    long id = leaseId(call, "lease keep-alive");
    Printer printer = call.printer();
    boolean isOnce = call.flags().isSet("once");
    long believedNanos = call.clocks().nanoTime();
    while (true) {
      long sentNanos = call.clocks().nanoTime();
      LeaseKeepAliveResponse answer;
      try {
        answer =
            call.ask(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                LeaseKeepAliveRequest.newBuilder().setID(id).build());
      } catch (WireException e) {
        if (call.clocks().nanoTime() - believedNanos < 0) {
          // No member was reachable, but the lease has time left.
          continue;
        }
        throw new CommandException(ExitCode.NOT_RENEWED, String.valueOf(e.getMessage()));
      }
      if (answer.getTTL() <= 0) {
        if (isOnce) {
          throw new CommandException(ExitCode.NOT_RENEWED, "etcdserver: requested lease not found");
        }
        call.print("lease %s expired or revoked.\n".formatted(GoText.leaseId(id)));
        return ExitCode.NOT_RENEWED.number();
      }
      call.print(printer.kept(answer));
      if (isOnce) {
        return ExitCode.OK.number();
      }
      Duration ttl = Duration.ofSeconds(answer.getTTL());
      believedNanos = call.clocks().nanoTime() + ttl.toNanos();
      call.clocks()
          .pause(ttl.dividedBy(RENEWALS_PER_TTL).minusNanos(call.clocks().nanoTime() - sentNanos));
    }
  }
}
