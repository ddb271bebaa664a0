package io.leasehold.server.wiring;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers;
import java.util.List;
import java.util.function.Consumer;

/** Refuses to add members to a cluster whose only member gets another peer port at each start. */
record SingleMemberGuard(ClusterMembers members) implements ClusterMembers {
  @Override
  public List<Member> list() {
    return members.list();
  }

  @Override
  public MemberChange.Add adding(String peerUrl, boolean isLearner, long replacedId) {
    return members.adding(peerUrl, isLearner, replacedId);
  }

  @Override
  public void change(
      MemberChange change, ClientIdentity client, boolean isForced, Consumer<ChangeResult> done) {
    if (change instanceof MemberChange.Add) {
      done.accept(
          new ChangeResult(
              Answer.REFUSED,
              "this member's peer port is 0, so other members would lose it at its next start; first restart it with a fixed port in --listen-peer-urls",
              0));
    } else {
      members.change(change, client, isForced, done);
    }
  }
}
