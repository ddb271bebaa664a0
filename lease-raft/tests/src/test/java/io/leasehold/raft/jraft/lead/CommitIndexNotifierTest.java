package io.leasehold.raft.jraft.lead;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.ByteString;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.raft.jraft.FakeReplicatorGroup;
import io.leasehold.raft.jraft.apply.ObservableCommitIndex;
import io.leasehold.raft.jraft.node.RaftSettings;
import io.leasehold.raft.jraft.rpc.ReadIndexProcessor;
import io.leasehold.raft.jraft.rpc.ReadIndexSource;
import io.leasehold.raft.propose.EntryLog;
import io.leasehold.raft.propose.ProposalBatcher;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitIndexNotifierTest {
  private static final PeerId SELF = new PeerId("127.0.0.1", 9);
  private static final PeerId ONE = new PeerId("127.0.0.1", 1);
  private static final PeerId TWO = new PeerId("127.0.0.1", 2);
  private static final long TERM = 5;

  /** The first entry of the term that this member observes as committed. */
  private static final long FIRST = 4;

  private final FakeReplicatorGroup group = new FakeReplicatorGroup();
  private final ObservableCommitIndex observableIndex = new ObservableCommitIndex();
  private final ArrayDeque<EntryLog.Callback> entries = new ArrayDeque<>();
  private final ProposalBatcher proposals =
      new ProposalBatcher((entry, term, done) -> entries.add(done));
  private long term = TERM;
  private long nowNanos;
  private final CommitIndexNotifier notices =
      new CommitIndexNotifier(
          SELF, group.replicators(), observableIndex, proposals, () -> nowNanos);

  @Test
  void followersWithTheEntriesAreNotifiedAfterProposersAreAnswered() {
    begin(ONE, TWO);
    stored(ONE, 7);
    stored(TWO, 7);
    notices.committed(7, TERM, false);
    assertThat(told()).isEmpty();
    notices.applied(7, TERM);
    assertThat(told()).containsExactlyInAnyOrder("1 of 7", "2 of 7");
  }

  @Test
  void commitAwaitedByAFollowersClientIsSentBeforeItIsAppliedHere() {
    begin(ONE, TWO);
    stored(ONE, 7);
    notices.committed(7, TERM, true);
    assertThat(told()).containsExactly("1 of 7");
    notices.applied(7, TERM);
    assertThat(told()).hasSize(1);
  }

  @Test
  void noticeIsAHeartbeatOfTheLeadersTerm() {
    begin(ONE);
    stored(ONE, 9);
    applied(7);
    AppendEntriesRequest notice = group.notices().get(0);
    assertThat(notice.getTerm()).isEqualTo(TERM);
    assertThat(notice.getPrevLogIndex()).isEqualTo(7);
    assertThat(notice.getPrevLogTerm()).isEqualTo(TERM);
    assertThat(notice.getCommittedIndex()).isEqualTo(7);
    assertThat(notice.getEntriesCount()).isZero();
    assertThat(notice.hasData()).isFalse();
    assertThat(notice.getServerId()).isEqualTo(SELF.toString());
    assertThat(notice.getPeerId()).isEqualTo(ONE.toString());
    assertThat(notice.getGroupId()).isEqualTo(RaftSettings.GROUP);
  }

  @Test
  void slowerFollowerIsNotifiedWhenItHasTheEntries() {
    begin(ONE, TWO);
    stored(ONE, 7);
    applied(7);
    assertThat(told()).containsExactly("1 of 7");
    stored(TWO, 7);
    assertThat(told()).containsExactly("1 of 7", "2 of 7");
  }

  @Test
  void followerIsNotifiedOnlyOfEntriesItHas() {
    begin(ONE);
    stored(ONE, 6);
    applied(9);
    assertThat(told()).containsExactly("1 of 6");
  }

  @Test
  void followerNotifiedByTheNextEntriesIsNotNotifiedAgain() {
    begin(ONE);
    stored(ONE, 7);
    notices.sent(ONE.getEndpoint(), 7);
    applied(7);
    stored(ONE, 8);
    assertThat(told()).isEmpty();
    applied(8);
    assertThat(told()).containsExactly("1 of 8");
    applied(8);
    assertThat(told()).hasSize(1);
  }

  @Test
  void entriesOfEarlierTermsAreLeftToJraft() {
    begin(ONE);
    notices.lost(ONE.getEndpoint());
    stored(ONE, FIRST - 1);
    applied(7);
    assertThat(told()).isEmpty();
    stored(ONE, FIRST);
    assertThat(told()).containsExactly("1 of " + FIRST);
  }

  @Test
  void lostCommitIndexIsSentAgain() {
    begin(ONE);
    stored(ONE, 7);
    notices.sent(ONE.getEndpoint(), 7);
    notices.lost(ONE.getEndpoint());
    applied(7);
    assertThat(told()).containsExactly("1 of 7");
  }

  @Test
  void newTermResetsFollowerProgress() {
    begin(ONE);
    stored(ONE, 9);
    term = TERM + 1;
    notices.startOver(term);
    applied(8);
    assertThat(told()).isEmpty();
    stored(ONE, 9);
    assertThat(told()).containsExactly("1 of 8");
    assertThat(group.notices().get(0).getTerm()).isEqualTo(TERM + 1);
  }

  @Test
  void indexOfAnotherTermIsNotSentInThisTerm() {
    begin(ONE);
    notices.startOver(TERM + 1);
    stored(ONE, 9);
    // From the previous term: a follower may have a different entry at that index.
    notices.committed(8, TERM, false);
    notices.applied(8, TERM);
    assertThat(told()).isEmpty();
  }

  @Test
  void followerWhoseNoticeFailedToBeSentGetsTheNext() {
    begin(ONE);
    stored(ONE, 9);
    group.failNext();
    applied(7);
    assertThat(told()).isEmpty();
    applied(7);
    assertThat(told()).containsExactly("1 of 7");
  }

  @Test
  void sendingAdvancesTheObservableCommitIndex() {
    begin(ONE);
    notices.sent(ONE.getEndpoint(), 7);
    notices.sent(TWO.getEndpoint(), 9);
    notices.sent(ONE.getEndpoint(), 8);
    assertThat(observableIndex.index()).isEqualTo(9);
    stored(ONE, 12);
    applied(11);
    assertThat(observableIndex.index()).isEqualTo(11);
  }

  @Test
  void noNoticeIsSentIfQueuedCommandsWillCarryTheCommitIndex() {
    begin(ONE);
    stored(ONE, 9);
    proposeUntilOneWaits();
    applied(7);
    assertThat(told()).isEmpty();
    notices.committed(8, TERM, false);
    completeOldest();
    assertThat(proposals.queued()).isZero();
    notices.applied(8, TERM);
    assertThat(told()).isEmpty();
  }

  @Test
  void noticeIsSentWhenQueuedCommandsProduceNoEntry() {
    begin(ONE);
    stored(ONE, 9);
    proposeUntilOneWaits();
    notices.committed(7, TERM, false);
    proposals.close();
    notices.applied(7, TERM);
    assertThat(told()).containsExactly("1 of 7");
  }

  @Test
  void onlyFollowersWithWaitersAreNotified() {
    beginWithoutWaiters(ONE, TWO);
    notices.awaitsCommits(TWO.getEndpoint());
    stored(ONE, 7);
    stored(TWO, 7);

    applied(7);

    assertThat(told()).containsExactly("2 of 7");
    assertThat(commitIndexSent(ONE, 7, 10)).isEqualTo(FIRST);
    assertThat(commitIndexSent(TWO, 8, 10)).isEqualTo(8);
  }

  @Test
  void firstWaiterGetsThePostponedCommitsAndThoseOfTheNextSecond() {
    beginWithoutWaiters(ONE);
    stored(ONE, 9);
    applied(7);

    notices.awaitsCommits(ONE.getEndpoint());
    nowNanos += CommitIndexNotifier.AWAITED_NANOS - 1;
    applied(8);
    nowNanos++;
    applied(9);

    assertThat(told()).containsExactly("1 of 7", "1 of 8");
  }

  @Test
  void readerIsNotifiedOnlyByAMemberThatStillLeads() {
    beginWithoutWaiters(ONE, TWO);
    stored(ONE, 7);
    stored(TWO, 7);
    applied(7);

    askForReadIndex(ONE, 7);
    askForReadIndex(TWO, ReadIndexSource.UNKNOWN);

    assertThat(told()).containsExactly("1 of 7");
  }

  @Test
  void changeOfSettingsReachesFollowersWithoutWaiters() {
    beginWithoutWaiters(ONE, TWO);
    stored(ONE, 7);
    applied(7);

    notices.notifyAllFollowers();
    stored(TWO, 7);

    assertThat(told()).containsExactly("1 of 7", "2 of 7");
  }

  @Test
  void postponedCommitsAreBoundedInCountAndBytes() {
    beginWithoutWaiters(ONE);
    long last = FIRST + CommitIndexNotifier.POSTPONED_ENTRIES_MAX;
    int bytes = CommitIndexNotifier.POSTPONING_BYTES_MAX;

    assertThat(commitIndexSent(ONE, last, bytes)).isEqualTo(FIRST);
    assertThat(commitIndexSent(ONE, last + 1, bytes)).isEqualTo(last + 1);
    assertThat(commitIndexSent(ONE, last, bytes + 1)).isEqualTo(last);
  }

  @Test
  void commitIndexIsNeverRaisedAndHeartbeatsKeepTheirs() {
    beginWithoutWaiters(ONE);

    assertThat(commitIndexSent(ONE, FIRST - 1, 10)).isEqualTo(FIRST - 1);
    assertThat(commitIndexSent(ONE, 7, 0)).isEqualTo(7);
  }

  /** Without bytes, the request is a heartbeat. */
  private long commitIndexSent(PeerId follower, long committed, int entryBytes) {
    AppendEntriesRequest.Builder request =
        AppendEntriesRequest.newBuilder()
            .setGroupId(RaftSettings.GROUP)
            .setServerId(SELF.toString())
            .setPeerId(follower.toString())
            .setTerm(TERM)
            .setPrevLogTerm(TERM)
            .setPrevLogIndex(committed)
            .setCommittedIndex(committed);
    if (entryBytes > 0) {
      request
          .addEntries(EntryMeta.newBuilder().setTerm(TERM).setType(EntryType.ENTRY_TYPE_DATA))
          .setData(ByteString.copyFrom(new byte[entryBytes]));
    }
    return notices.prepare(follower.getEndpoint(), request.build()).getCommittedIndex();
  }

  private void askForReadIndex(PeerId follower, long answer) {
    RpcContext ignored =
        (RpcContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RpcContext.class},
                (proxy, method, arguments) -> null);
    new ReadIndexProcessor(done -> done.accept(answer), notices)
        .handleRequest(
            ignored,
            ReadIndexRequest.newBuilder()
                .setGroupId(RaftSettings.GROUP)
                .setServerId(follower.toString())
                .build());
  }

  private void beginWithoutWaiters(PeerId... followers) {
    begin(followers);
    nowNanos += CommitIndexNotifier.AWAITED_NANOS;
  }

  private void begin(PeerId... followers) {
    notices.followersAre(List.of(followers));
    notices.startOver(TERM);
    applied(FIRST);
    List.of(followers).forEach(follower -> notices.sent(follower.getEndpoint(), FIRST));
  }

  private void stored(PeerId follower, long lastIndex) {
    notices.stored(follower.getEndpoint(), lastIndex);
  }

  /** An entry is committed, applied, and its proposers answered, without another coming. */
  private void applied(long index) {
    notices.committed(index, term, false);
    notices.applied(index, term);
  }

  private List<String> told() {
    return group.notices().stream()
        .map(notice -> portOf(notice.getPeerId()) + " of " + notice.getCommittedIndex())
        .toList();
  }

  private static int portOf(String peer) {
    PeerId parsed = new PeerId();
    assertThat(parsed.parse(peer)).isTrue();
    return parsed.getPort();
  }

  private void proposeUntilOneWaits() {
    while (proposals.queued() == 0) {
      proposals.propose(new Command.Grant(1, 1000), TERM, result -> {});
    }
  }

  private void completeOldest() {
    entries.remove().applied(7, List.of(new Outcome.Granted(1, 1000)));
  }
}
