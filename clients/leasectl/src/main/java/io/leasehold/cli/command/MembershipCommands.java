package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberPromoteRequest;
import io.leasehold.api.etcdserverpb.MemberPromoteResponse;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.MemberUpdateRequest;
import io.leasehold.api.etcdserverpb.MemberUpdateResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.v1.ForceAddRequest;
import io.leasehold.api.v1.ForceRemoveRequest;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.output.GoText;
import io.leasehold.core.text.Words;
import io.leasehold.net.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Runs the commands that change the members of a cluster. */
final class MembershipCommands {
  private static final int HEX = 16;

  private static final Flag PEER_URLS = Flag.text("peer-urls", "", "peer URL of the member");
  private static final Flag LEARNER =
      Flag.toggle("learner", "add the member as a learner, which does not vote");

  private MembershipCommands() {}

  static List<CliCommand> all() {
    return List.of(
        CliCommand.of(
            "member add",
            "<memberName>",
            "Adds a member; it votes once it has started and caught up",
            MembershipCommands::add,
            PEER_URLS,
            LEARNER),
        CliCommand.of(
            "member remove",
            "<memberID>",
            "Removes a member from the cluster",
            MembershipCommands::remove),
        CliCommand.of(
            "member update",
            "<memberID>",
            "Changes the peer URL of a member",
            MembershipCommands::update,
            PEER_URLS),
        CliCommand.of(
            "member promote",
            "<memberID>",
            "Promotes a caught-up learner to a voter",
            MembershipCommands::promote),
        CliCommand.of(
            "member force-add",
            "<peerURL>",
            "Adds a member even if too few voters are healthy",
            MembershipCommands::forceAdd,
            LEARNER),
        CliCommand.of(
            "member force-remove",
            "<memberID>",
            "Removes a member even if too few healthy voters would remain",
            MembershipCommands::forceRemove),
        ReplaceCommand.command());
  }

  /** Resolves a member ID or name to the ID. */
  static long memberId(Invocation call, String text) throws InterruptedException {
    return memberId(list(call), text);
  }

  static long memberId(List<Member> members, String text) {
    for (Member member : members) {
      if (!text.isEmpty() && member.getName().equals(text)) {
        return member.getID();
      }
    }
    try {
      return Long.parseUnsignedLong(text, HEX);
    } catch (NumberFormatException e) {
      List<String> known =
          members.stream()
              .map(
                  member ->
                      member.getName().isEmpty()
                          ? Long.toHexString(member.getID()) + " (not started)"
                          : member.getName())
              .sorted()
              .toList();
      throw CommandException.badArguments(
          "no member has the name or ID \"%s\"; %s %s"
              .formatted(
                  text,
                  known.size() == 1 ? "the only member is" : "the members are",
                  Words.list(known)));
    }
  }

  static List<Member> list(Invocation call) throws InterruptedException {
    return call.ask(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
        .getMembersList();
  }

  private static List<String> peerUrls(Invocation call) {
    String urls = call.flags().text("peer-urls");
    if (urls.isEmpty()) {
      throw CommandException.badArguments("member peer urls not provided");
    }
    return Address.split(urls);
  }

  /** Returns a line in etcdctl's format, with the member ID padded to 16 characters. */
  private static String line(long memberId, String what, ResponseHeader header) {
    return "Member %16s %s cluster %16s\n"
        .formatted(Long.toHexString(memberId), what, Long.toHexString(header.getClusterId()));
  }

  private static void add(Invocation call) throws InterruptedException {
    List<String> arguments = call.flags().arguments();
    if (arguments.isEmpty()) {
      throw CommandException.badArguments("member name not provided");
    }
    if (arguments.size() > 1) {
      throw CommandException.badArguments("too many arguments" + hints(arguments));
    }
    String name = arguments.get(0);
    List<String> urls = peerUrls(call);
    MemberAddResponse answer =
        call.change(
            ClusterGrpc.getMemberAddMethod(),
            MemberAddRequest.newBuilder()
                .addAllPeerURLs(urls)
                .setIsLearner(call.flags().isSet("learner"))
                .build());
    long memberId = answer.getMember().getID();
    List<String> cluster = new ArrayList<>();
    for (Member member : answer.getMembersList()) {
      for (String url : member.getPeerURLsList()) {
        cluster.add((member.getID() == memberId ? name : member.getName()) + "=" + url);
      }
    }
    call.printResponse(
        answer,
        line(memberId, "added to", answer.getHeader())
            + """

            ETCD_NAME=%s
            ETCD_INITIAL_CLUSTER=%s
            ETCD_INITIAL_ADVERTISE_PEER_URLS=%s
            ETCD_INITIAL_CLUSTER_STATE="existing"
            """
                .formatted(
                    quoted(name),
                    quoted(String.join(",", cluster)),
                    quoted(String.join(",", urls))));
  }

  private static String quoted(String text) {
    return GoText.quoted(ByteString.copyFromUtf8(text));
  }

  private static String hints(List<String> arguments) {
    StringBuilder hints = new StringBuilder();
    for (String argument : arguments) {
      if (argument.toLowerCase(Locale.ROOT).startsWith("http")) {
        hints.append(", did you mean --peer-urls=").append(argument);
      }
    }
    return hints.toString();
  }

  private static void remove(Invocation call) throws InterruptedException {
    long id = memberId(call, call.argument("member ID is not provided"));
    MemberRemoveResponse answer =
        call.change(
            ClusterGrpc.getMemberRemoveMethod(),
            MemberRemoveRequest.newBuilder().setID(id).build());
    call.printResponse(answer, line(id, "removed from", answer.getHeader()));
  }

  private static void update(Invocation call) throws InterruptedException {
    String member = call.argument("member ID is not provided");
    List<String> urls = peerUrls(call);
    long id = memberId(call, member);
    MemberUpdateResponse answer =
        call.change(
            ClusterGrpc.getMemberUpdateMethod(),
            MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(urls).build());
    call.printResponse(answer, line(id, "updated in", answer.getHeader()));
  }

  private static void promote(Invocation call) throws InterruptedException {
    long id = memberId(call, call.argument("member ID is not provided"));
    MemberPromoteResponse answer =
        call.change(
            ClusterGrpc.getMemberPromoteMethod(),
            MemberPromoteRequest.newBuilder().setID(id).build());
    call.printResponse(answer, line(id, "promoted in", answer.getHeader()));
  }

  private static void forceAdd(Invocation call) throws InterruptedException {
    String url = call.argument("member force-add command needs a peer URL");
    long id =
        call.change(
                MembersGrpc.getForceAddMethod(),
                ForceAddRequest.newBuilder()
                    .setPeerUrl(url)
                    .setLearner(call.flags().isSet("learner"))
                    .build())
            .getMemberId();
    call.print("Member " + Long.toHexString(id) + " added\n");
  }

  private static void forceRemove(Invocation call) throws InterruptedException {
    long id = memberId(call, call.argument("member ID is not provided"));
    call.change(
        MembersGrpc.getForceRemoveMethod(),
        ForceRemoveRequest.newBuilder().setMemberId(id).build());
    call.print("Member " + Long.toHexString(id) + " removed\n");
  }
}
