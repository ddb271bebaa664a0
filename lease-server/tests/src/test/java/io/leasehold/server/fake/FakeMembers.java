package io.leasehold.server.fake;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.member.MemberChange;
import io.leasehold.raft.ClusterMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fakes membership changes, which apply immediately or are refused as the test specifies. */
public final class FakeMembers implements ClusterMembers {
  private final List<Member> members = new ArrayList<>();
  private final List<MemberChange> forced = new ArrayList<>();
  private final AtomicLong lastId = new AtomicLong(100);
  private @Nullable ChangeResult refusal;

  /** Makes members of these, each at a port of its own. */
  FakeMembers(List<Member> first) {
    members.addAll(first);
  }

  /** Has every change that is not forced end like this from now on. */
  public synchronized void refuse(Answer answer, String detail) {
    refusal = new ChangeResult(answer, detail, 0);
  }

  /** Returns the changes that were forced. */
  public synchronized List<MemberChange> forced() {
    return List.copyOf(forced);
  }

  @Override
  public synchronized List<Member> list() {
    return List.copyOf(members);
  }

  @Override
  public MemberChange.Add adding(String peerUrl, boolean isLearner, long replacedId) {
    long id = lastId.incrementAndGet();
    return new MemberChange.Add(id, id + ".member:1", peerUrl, isLearner, replacedId);
  }

  @Override
  public void change(
      MemberChange change, ClientIdentity client, boolean isForced, Consumer<ChangeResult> done) {
    done.accept(change(change, isForced));
  }

  private synchronized ChangeResult change(MemberChange change, boolean isForced) {
    if (isForced) {
      forced.add(change);
    } else if (refusal != null) {
      return refusal;
    }
    if (change instanceof MemberChange.Add add) {
      members.add(new Member(add.id(), "", add.peerUrl(), List.of(), true, add.replacedId()));
      return new ChangeResult(Answer.DONE, "", add.id());
    } else if (change instanceof MemberChange.Remove remove) {
      return answer(members.removeIf(member -> member.id() == remove.id()), remove.id());
    } else if (change instanceof MemberChange.Update update) {
      return answer(replace(update.id(), update.peerUrl(), true), update.id());
    } else if (change instanceof MemberChange.Promote promote) {
      return answer(replace(promote.id(), "", false), promote.id());
    }
    throw new IllegalArgumentException("no client asks for " + change);
  }

  private boolean replace(long id, String peerUrl, boolean isLearner) {
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      if (member.id() == id) {
        members.set(
            i,
            new Member(
                id,
                member.name(),
                peerUrl.isEmpty() ? member.peerUrl() : peerUrl,
                member.clientUrls(),
                isLearner && member.isLearner(),
                member.replacedId()));
        return true;
      }
    }
    return false;
  }

  private static ChangeResult answer(boolean isFound, long memberId) {
    return new ChangeResult(isFound ? Answer.DONE : Answer.NOT_FOUND, "", memberId);
  }
}
