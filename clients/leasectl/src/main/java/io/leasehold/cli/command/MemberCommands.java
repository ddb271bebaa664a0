package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.leasehold.api.etcdserverpb.AlarmMember;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.HashKVRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.VersionRequest;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.Printer.EndpointAnswer;
import io.leasehold.cli.output.Printer.EndpointHealth;
import io.leasehold.cli.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Implements the commands for member lists, status, maintenance and leadership. */
final class MemberCommands {

  /** Defragmenting gigabytes takes minutes. --command-timeout overrides this. */
  private static final Duration DEFRAGMENTING_MAX = Duration.ofMinutes(30);

  private static final Flag CLUSTER =
      Flag.toggle("cluster", "use all cluster members instead of --endpoints");

  private MemberCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of("member list", "", "Lists the members", MemberCommands::list).withTable(),
        CliCommand.ending(
                "endpoint status",
                "",
                "Shows the status of members",
                MemberCommands::status,
                CLUSTER,
                Flag.toggle(
                    "versions", "print the release of each member and the cluster's version"))
            .withTable(),
        CliCommand.of(
                "endpoint health",
                "",
                "Checks the health of members",
                MemberCommands::health,
                CLUSTER)
            .withTable(),
        CliCommand.ending(
                "endpoint hashkv",
                "",
                "Prints each member's hash of the keys and their history",
                MemberCommands::hash,
                CLUSTER,
                Flag.number("rev", "0", "the revision up to which to hash; 0 for the latest"))
            .withTable(),
        CliCommand.ending(
            "defrag", "", "Defragments member storage", MemberCommands::defragment, CLUSTER),
        CliCommand.of(
            "move-leader",
            "<memberID>",
            "Transfers leadership to another member",
            MemberCommands::moveLeader),
        CliCommand.of("alarm list", "", "Lists alarms", MemberCommands::listAlarms),
        CliCommand.of("alarm disarm", "", "Clears all alarms", MemberCommands::disarm));
  }

  private static void list(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "member list command takes no arguments");
    call.print(
        call.printer()
            .members(
                call.ask(
                    ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())));
  }

  static List<String> endpoints(Invocation call) throws InterruptedException {
    if (!call.flags().isSet("cluster")) {
      return call.settings().endpoints();
    }
    List<String> all = new ArrayList<>();
    for (Member member : MembershipCommands.list(call)) {
      all.addAll(member.getClientURLsList());
    }
    return all;
  }

  /**
   * Queries the members in turn and prints their responses. Fails if one does not respond, or
   * belongs to another cluster.
   */
  private static <Q, A extends Message> int askEach(
      Invocation call,
      MethodDescriptor<Q, A> method,
      Q request,
      String what,
      Function<List<EndpointAnswer<A>>, ByteString> format)
      throws InterruptedException {
    List<EndpointAnswer<A>> answers = new ArrayList<>();
    ExitCode code = ExitCode.OK;
    for (String endpoint : endpoints(call)) {
      try {
        answers.add(new EndpointAnswer<>(endpoint, call.wire().callAt(endpoint, method, request)));
      } catch (WireException e) {
        call.terminal()
            .err()
            .printf("Failed to get the %s of endpoint %s (%s)%n", what, endpoint, e.getMessage());
        code = ExitCode.FAILED;
      }
    }
    call.print(format.apply(answers));
    Map<String, String> strangers =
        call.wire().strangers(answers.stream().map(EndpointAnswer::endpoint).toList());
    strangers.forEach(
        (endpoint, problem) ->
            call.terminal().err().printf("Error: endpoint %s: %s%n", endpoint, problem));
    return (strangers.isEmpty() ? code : ExitCode.FAILED).number();
  }

  private static int status(Invocation call) throws InterruptedException {
    if (call.flags().isSet("versions")) {
      VersionRequest request = VersionRequest.getDefaultInstance();
      return askEach(
          call, MembersGrpc.getVersionMethod(), request, "versions", call.printer()::versions);
    }
    StatusRequest request = StatusRequest.getDefaultInstance();
    return askEach(
        call, MaintenanceGrpc.getStatusMethod(), request, "status", call.printer()::statuses);
  }

  static StatusResponse statusAt(Invocation call, String endpoint) throws InterruptedException {
    return call.wire()
        .callAt(endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
  }

  private static int hash(Invocation call) throws InterruptedException {
    HashKVRequest request =
        HashKVRequest.newBuilder().setRevision(call.flags().number("rev")).build();
    return askEach(
        call, MaintenanceGrpc.getHashKVMethod(), request, "hash", call.printer()::hashes);
  }

  /** Defragments one member at a time, because it degrades that member's service. */
  private static int defragment(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "defrag command accepts no arguments");
    Duration most =
        call.flags().has("command-timeout")
            ? call.flags().duration("command-timeout")
            : DEFRAGMENTING_MAX;
    ExitCode code = ExitCode.OK;
    for (String endpoint : endpoints(call)) {
      try {
        call.wire()
            .callAt(
                endpoint,
                MaintenanceGrpc.getDefragmentMethod(),
                DefragmentRequest.getDefaultInstance(),
                most);
        call.print("Finished defragmenting etcd member[" + endpoint + "]\n");
      } catch (WireException e) {
        call.terminal()
            .err()
            .println("Failed to defragment etcd member[" + endpoint + "] (" + e.getMessage() + ")");
        code = ExitCode.FAILED;
      }
    }
    return code.number();
  }

  private static void health(Invocation call) throws InterruptedException {
    List<EndpointHealth> all = new ArrayList<>();
    RangeRequest request =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();
    for (String endpoint : endpoints(call)) {
      long begunNanos = call.clocks().nanoTime();
      String error = "";
      try {
        call.wire().callAt(endpoint, KVGrpc.getRangeMethod(), request);
      } catch (WireException e) {
        // A member checks the permission only after a majority has confirmed the read.
        if (!"etcdserver: permission denied".equals(e.getMessage())) {
          error = String.valueOf(e.getMessage());
        }
      }
      Duration took = Duration.ofNanos(call.clocks().nanoTime() - begunNanos);
      all.add(new EndpointHealth(endpoint, took, error));
    }
    Map<String, String> strangers =
        call.wire()
            .strangers(
                all.stream()
                    .filter(EndpointHealth::isHealthy)
                    .map(EndpointHealth::endpoint)
                    .toList());
    all.replaceAll(
        one ->
            new EndpointHealth(
                one.endpoint(), one.took(), strangers.getOrDefault(one.endpoint(), one.error())));
    if (call.format().equals("simple")) {
      // Where etcdctl has it.
      call.terminal().err().print(call.printer().healths(all).toStringUtf8());
    } else {
      call.print(call.printer().healths(all));
    }
    if (!all.stream().allMatch(EndpointHealth::isHealthy)) {
      throw CommandException.failed("unhealthy cluster");
    }
  }

  private static void moveLeader(Invocation call) throws InterruptedException {
    String id = call.argument("move-leader command needs 1 argument");
    call.wire().requireOneCluster();
    long target = MembershipCommands.memberId(call, id);
    List<String> endpoints = call.settings().endpoints();
    for (String endpoint : endpoints) {
      StatusResponse status;
      try {
        status = statusAt(call, endpoint);
      } catch (WireException e) {
        continue;
      }
      long self = status.getHeader().getMemberId();
      if (status.getLeader() == self) {
        MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(target).build();
        call.print(
            call.printer()
                .leaderMoved(
                    self,
                    target,
                    call.wire().callAt(endpoint, MaintenanceGrpc.getMoveLeaderMethod(), request)));
        return;
      }
    }
    throw CommandException.badArguments(
        "none of the responding endpoints (--endpoints="
            + String.join(",", endpoints)
            + ") is the leader; add the leader to --endpoints");
  }

  private static void listAlarms(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "alarm list command accepts no arguments");
    call.print(call.printer().alarms(alarms(call)));
  }

  private static AlarmResponse alarms(Invocation call) throws InterruptedException {
    AlarmRequest request = AlarmRequest.newBuilder().setAction(AlarmAction.GET).build();
    return call.ask(MaintenanceGrpc.getAlarmMethod(), request);
  }

  private static void disarm(Invocation call) throws InterruptedException {
    call.arguments(0, 0, "alarm disarm command accepts no arguments");
    call.wire().requireOneCluster();
    AlarmResponse listed = alarms(call);
    AlarmResponse.Builder ended = AlarmResponse.newBuilder();
    for (AlarmMember alarm : listed.getAlarmsList()) {
      AlarmRequest request =
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build();
      // Ending an alarm twice ends it once.
      ended.addAllAlarms(call.ask(MaintenanceGrpc.getAlarmMethod(), request).getAlarmsList());
    }
    call.print(call.printer().alarms(ended.build()));
  }
}
