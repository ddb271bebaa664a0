package io.leasehold.cli.command;

import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import io.leasehold.api.v1.ReplaceResponse;
import io.leasehold.cli.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@code member replace}, which replaces a member and reports its progress. If interrupted,
 * the cluster completes the replacement itself; run again, the command reports the current
 * progress. Removing the new member cancels the replacement.
 */
final class ReplaceCommand {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Invocation call;
  private String said = "";

  private ReplaceCommand(Invocation call) {
    this.call = call;
  }

  static CliCommand command() {
    return CliCommand.of(
        "member replace",
        "<member> <newPeerURL>",
        "Replaces a voter with a new member once the new one has caught up",
        call -> new ReplaceCommand(call).run());
  }

  private void run() throws InterruptedException {
    List<String> arguments =
        call.arguments(
            2,
            2,
            "member replace command needs the member to replace and the peer URL of the new one");
    String replaced = arguments.get(0);
    String peerUrl = arguments.get(1);
    call.wire().requireOneCluster();
    List<Member> members = MembershipCommands.list(call);
    if (isComplete(members, replaced, peerUrl)) {
      call.print(
          "Nothing to do: %s is not a member, and the member at %s is a voter\n"
              .formatted(replaced, peerUrl));
      return;
    }
    long replacedId = MembershipCommands.memberId(members, replaced);
    ReplaceRequest request =
        ReplaceRequest.newBuilder().setMemberId(replacedId).setPeerUrl(peerUrl).build();
    ReplaceResponse answer = call.ask(MembersGrpc.getReplaceMethod(), request);
    if (answer.getName().isEmpty()) {
      say("Start the new member:\n\n" + commandLine(members, peerUrl) + "\n");
    }
    if (!answer.getComplete()) {
      say(
          "Interrupting this command does not cancel the replacement. To cancel it, run:\n\n  leasectl member remove "
              + Long.toHexString(answer.getMemberId())
              + "\n\n");
    }
    String name =
        answer.getComplete() ? answer.getName() : follow(members, answer.getMemberId(), replacedId);
    say(
        "%s has replaced %s. If %s is still running, it will shut down when it learns of its removal\n"
            .formatted(name, replaced, replaced));
  }

  /**
   * Waits until the replacement is complete, and returns the new member's name. Only reads: a
   * repeated request would undo a cancellation.
   */
  private String follow(List<Member> before, long newId, long replacedId)
      throws InterruptedException {
    List<Member> members = before;
    while (true) {
      members = currentMembers(members);
      Member added =
          members.stream()
              .filter(member -> member.getID() == newId)
              .findFirst()
              .orElseThrow(
                  () ->
                      CommandException.failed(
                          "the replacement was cancelled: the new member has been removed"));
      if (!added.getIsLearner()
          && members.stream().noneMatch(member -> member.getID() == replacedId)) {
        return added.getName();
      }
      if (!added.getName().isEmpty()) {
        say(added.getName() + " is catching up\n");
      }
      call.clocks().pause(PAUSE);
    }
  }

  /** Falls back on the known members, since the replaced one may be the only endpoint. */
  private List<Member> currentMembers(List<Member> known) throws InterruptedException {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    try {
      return call.ask(ClusterGrpc.getMemberListMethod(), request).getMembersList();
    } catch (WireException failure) {
      for (String url :
          known.stream().flatMap(member -> member.getClientURLsList().stream()).toList()) {
        try {
          return call.wire()
              .callAt(url, ClusterGrpc.getMemberListMethod(), request)
              .getMembersList();
        } catch (WireException e) {
          // The replaced member stops, and any other may be down.
        }
      }
      throw CommandException.failed(
          "lost track of the replacement, which may still be in progress; run this command again to see its progress ("
              + failure.getMessage()
              + ")");
    }
  }

  /** A removed member's name can be reused, so its ID cannot be looked up by name. */
  private static boolean isComplete(List<Member> members, String replaced, String peerUrl) {
    boolean isThere = false;
    boolean isReplacedThere = false;
    for (Member member : members) {
      isThere |= member.getPeerURLsList().contains(peerUrl) && !member.getIsLearner();
      isReplacedThere |=
          member.getName().equals(replaced)
              || Long.toHexString(member.getID()).equalsIgnoreCase(replaced);
    }
    return isThere && !isReplacedThere;
  }

  private static String commandLine(List<Member> members, String peerUrl) {
    List<String> cluster = new ArrayList<>();
    for (Member member : members) {
      if (!member.getName().isEmpty()) {
        cluster.add(member.getName() + "=" + String.join(",", member.getPeerURLsList()));
      }
    }
    cluster.add("NAME=" + peerUrl);
    return """
          leasehold-server --name NAME --initial-cluster-state existing \\
            --initial-cluster %s ...
        """
        .formatted(String.join(",", cluster));
  }

  private void say(String text) {
    if (!text.equals(said)) {
      said = text;
      call.print(text);
    }
  }
}
