package io.leasehold.cli.command;

import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.EventPosition;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.api.v1.PartitionsResponse;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.InsightPrinter;
import io.leasehold.cli.output.PartitionsPrinter;
import io.leasehold.cli.wire.EventFollower;
import io.leasehold.cli.wire.FailoverClient;
import io.leasehold.core.text.Words;
import java.time.ZoneId;
import java.util.List;

/**
 * Implements the diagnostic commands that show holders, waiters, who ended a lease or lock, and
 * cluster problems.
 */
final class InsightCommands {
  /** Names that are asked for at once. */
  private static final int PAGE = 1000;

  /** The most that a member lists. */
  private static final int LEASES_MAX = 100_000;

  private static final Flag CONTAINS =
      Flag.text("contains", "", "list only names that contain this text");

  private InsightCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "why",
            "<name or lease>",
            "Shows who holds a lock, election, service or lease, who is waiting, and why previous holders"
                + " lost it",
            InsightCommands::why,
            Flag.toggle(
                "instances", "show the instances under a name that is also a lock or election"),
            Flag.text("search", "", "list only holders, waiters or instances that match this text"),
            Flag.number(
                "skip", "0", "skip this many holders, waiters or instances; 100 are listed")),
        CliCommand.of(
            "locks",
            "",
            "Lists the locks that are held",
            call ->
                list(call, "locks", HoldKind.LOCK, HoldKind.SEMAPHORE, HoldKind.READ_WRITE_LOCK),
            CONTAINS),
        CliCommand.of(
            "elections",
            "",
            "Lists the elections and their leaders",
            call -> list(call, "elections", HoldKind.ELECTION),
            CONTAINS),
        CliCommand.of(
            "services",
            "",
            "Lists registered service instances",
            call -> list(call, "services", HoldKind.SERVICE),
            CONTAINS),
        CliCommand.of(
            "partitions",
            "[name]",
            "Lists the sets of partitions; with a name, shows who holds each partition and"
                + " which are moving",
            InsightCommands::partitions),
        CliCommand.of(
            "events",
            "",
            "Prints recent lease, lock and member events",
            InsightCommands::events,
            Flag.toggle("follow", "keep printing new events").letter('f')),
        CliCommand.ending(
            "doctor",
            "",
            "Checks the cluster and suggests a fix for each problem",
            InsightCommands::doctor));
  }

  private static boolean isJson(Invocation call) {
    return call.format().equals("json");
  }

  static InsightPrinter printer(Invocation call) {
    return new InsightPrinter(call.clocks().wallMillis(), ZoneId.systemDefault());
  }

  private static void why(Invocation call) throws InterruptedException {
    String subject =
        call.argument("why command needs a lock, election, service or key name, or a lease ID");
    long skip = call.flags().number("skip");
    WhyResponse answer =
        call.ask(
            InsightGrpc.getWhyMethod(),
            WhyRequest.newBuilder()
                .setSubject(subject)
                .setKind(
                    call.flags().isSet("instances")
                        ? HoldKind.SERVICE
                        : HoldKind.HOLD_KIND_UNSPECIFIED)
                .setSearch(call.flags().text("search"))
                .setOffset((int) Math.max(0, Math.min(skip, Integer.MAX_VALUE)))
                .setTimeZone(ZoneId.systemDefault().getId())
                .build());
    call.print(isJson(call) ? InsightPrinter.json(answer) : printer(call).why(answer));
  }

  private static void list(Invocation call, String command, HoldKind... kinds)
      throws InterruptedException {
    call.arguments(
        0, 0, command + " command takes no arguments; to filter by name, use --contains");

    HoldsRequest.Builder request =
        HoldsRequest.newBuilder()
            .addAllKinds(List.of(kinds))
            .setContains(call.flags().text("contains"))
            .setLimit(PAGE)
            .setWithAcquired(true);
    HoldsResponse.Builder all = HoldsResponse.newBuilder();
    HoldsResponse page;
    do {
      page = call.ask(InsightGrpc.getHoldsMethod(), request.build());
      for (HoldsResponse.Group group : page.getGroupsList()) {
        request.setAfter(group.getName());
        all.addGroups(group);
      }
      all.setIsStale(all.getIsStale() || page.getIsStale()).setIsFiltered(page.getIsFiltered());
    } while (page.getMore());
    if (isJson(call)) {
      call.print(InsightPrinter.json(all.build()));
    } else if (all.getGroupsCount() == 0) {
      call.print("No " + command + " found.\n");
    } else {
      call.print(
          switch (kinds[0]) {
            case SERVICE -> printer(call).services(all.getGroupsList());
            case ELECTION -> printer(call).elections(all.getGroupsList());
            default -> printer(call).locks(all.getGroupsList());
          });
    }
    qualify(call, command, all.getIsStale(), all.getIsFiltered());
  }

  private static void qualify(Invocation call, String listed, boolean isStale, boolean isFiltered) {
    if (isStale) {
      call.note(InsightPrinter.STALE);
    }
    if (isFiltered) {
      call.note("Note: only " + listed + " that you can read are listed.");
    }
  }

  private static void partitions(Invocation call) throws InterruptedException {
    String name =
        String.join("", call.arguments(0, 1, "partitions command takes at most one name"));
    PartitionsResponse answer =
        call.sendToLeasehold(
            InsightGrpc.getPartitionsMethod(),
            PartitionsRequest.newBuilder().setName(name).build(),
            FailoverClient.Repeat.SAFE);
    call.printResponse(
        answer,
        answer.getSetsCount() == 0
            ? "No instance shares partitions" + (name.isEmpty() ? "" : " of " + name) + ".\n"
            : PartitionsPrinter.text(answer.getSetsList()));
    if (answer.getIsPartial()) {
      call.note("Warning: there are too many names or keys, so this information is incomplete.");
    }
    qualify(call, "names", answer.getIsStale(), answer.getIsFiltered());
  }

  /** Prints the leases that end soonest, with their holders. */
  static void leases(Invocation call) throws InterruptedException {
    EndingSoonResponse answer =
        call.ask(
            InsightGrpc.getEndingSoonMethod(),
            EndingSoonRequest.newBuilder().setLimit(LEASES_MAX).build());
    call.print(isJson(call) ? InsightPrinter.json(answer) : InsightPrinter.leases(answer));
    if (answer.getMore()) {
      call.note(
          "Showing only the %s that would expire soonest (of %s). leasectl lease list prints all IDs."
              .formatted(
                  Words.count(answer.getLeasesCount(), "lease"), Words.number(answer.getTotal())));
    }
    if (answer.getIsFiltered()) {
      call.note("Note: only your own leases are listed.");
    }
  }

  private static void events(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "events command takes no arguments");
    EventsRequest request =
        EventsRequest.newBuilder()
            .setAfter(EventPosition.getDefaultInstance())
            .setUntilNow(!call.flags().isSet("follow"))
            .build();
    new EventFollower(
            call.wire(),
            request,
            next ->
                call.print(isJson(call) ? InsightPrinter.json(next) : printer(call).events(next)))
        .run(call.clocks());
  }

  private static int doctor(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "doctor command takes no arguments");
    ExamineResponse.Builder examined =
        call.ask(InsightGrpc.getExamineMethod(), ExamineRequest.getDefaultInstance()).toBuilder();
    call.wire()
        .strangers(call.settings().endpoints())
        .forEach(
            (endpoint, problem) ->
                examined.addFindings(
                    0,
                    ExamineResponse.Finding.newBuilder()
                        .setSeverity(ExamineResponse.Finding.Severity.PROBLEM)
                        .setMember(endpoint)
                        .setText(problem + ", so two clients could hold the same lock")
                        .setRemedy(
                            "remove this endpoint from every client's list, or stop the member if its cluster has been replaced")));
    ExamineResponse answer = examined.build();
    call.print(isJson(call) ? InsightPrinter.json(answer) : printer(call).findings(answer));
    boolean isWell =
        answer.getFindingsList().stream()
            .noneMatch(f -> f.getSeverity() == ExamineResponse.Finding.Severity.PROBLEM);
    return (isWell ? ExitCode.OK : ExitCode.FAILED).number();
  }
}
