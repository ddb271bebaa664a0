package io.leasehold.cli.command;

import io.leasehold.api.etcdserverpb.Member;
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
 * progress.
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
        "Replaces a voter with a new member once that has caught up",
        call -> new ReplaceCommand(call).run());
  }

  private void run() throws InterruptedException {
    List<String> arguments =
        call.arguments(2, 2, "member replace command needs a member and the peer URL of another");
    String replaced = arguments.get(0);
    String peerUrl = arguments.get(1);
    List<Member> members = MembershipCommands.list(call);
    if (isComplete(members, replaced, peerUrl)) {
      call.print(
          "Nothing to do: %s is not a member, and the member at %s votes\n"
              .formatted(replaced, peerUrl));
      return;
    }
    long replacedId = MembershipCommands.memberId(call, replaced);
    ReplaceRequest request =
        ReplaceRequest.newBuilder().setMemberId(replacedId).setPeerUrl(peerUrl).build();
    ReplaceResponse answer = call.ask(MembersGrpc.getReplaceMethod(), request);
    List<String> staying =
        members.stream()
            .filter(member -> member.getID() != replacedId)
            .flatMap(member -> member.getClientURLsList().stream())
            .toList();
    if (answer.getName().isEmpty()) {
      say("Start the new member:\n\n" + commandLine(members, peerUrl) + "\n");
    }
    while (!answer.getComplete()) {
      if (!answer.getName().isEmpty()) {
        say(answer.getName() + " is catching up\n");
      }
      call.clocks().pause(PAUSE);
      answer = progress(request, staying);
    }
    say(
        "%s has replaced %s. The process of %s stops by itself\n"
            .formatted(answer.getName(), replaced, replaced));
  }

  /** Falls back on the members that stay, since the replaced one may be the only endpoint. */
  private ReplaceResponse progress(ReplaceRequest request, List<String> staying)
      throws InterruptedException {
    try {
      return call.ask(MembersGrpc.getReplaceMethod(), request);
    } catch (WireException failure) {
      for (String url : staying) {
        try {
          return call.wire().callAt(url, MembersGrpc.getReplaceMethod(), request);
        } catch (WireException e) {
          call.terminal().err().println(url + ": " + e.getMessage());
        }
      }
      throw failure;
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
