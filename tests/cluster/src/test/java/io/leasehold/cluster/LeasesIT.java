package io.leasehold.cluster;

import static io.leasehold.cluster.GrpcStream.renew;
import static io.leasehold.cluster.GrpcStream.renewal;
import static io.leasehold.cluster.Keys.bytes;
import static io.leasehold.cluster.Keys.putRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmRequest.AlarmAction;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.api.mvccpb.Event.EventType;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.harness.BulkGrants;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HarnessException;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests leases through the leader and a follower. */
final class LeasesIT extends OnSharedCluster {

  /** How long after its TTL a lease may expire, including the notification delay. */
  private static final Duration LATE_MAX = Duration.ofSeconds(1);

  private static final Duration SETTLED_MAX = Duration.ofSeconds(10);

  /** More than a request takes to arrive and be looked at. */
  private static final Duration ARRIVAL = Duration.ofMillis(100);

  /** Scenarios that a change of leadership spoilt are played again, up to so many in all. */
  private static final int PLAYS_MAX = 3;

  private long effectiveTtl(long requestedSeconds) {
    return member.grant(0, requestedSeconds).getTTL();
  }

  private static void assertComplete(ResponseHeader header, MemberProcess from) {
    ResponseHeader known = from.status().getHeader();
    assertThat(header.getClusterId()).isNotZero().isEqualTo(known.getClusterId());
    assertThat(header.getMemberId()).isNotZero().isEqualTo(known.getMemberId());
    assertThat(header.getRaftTerm()).isNotZero().isEqualTo(known.getRaftTerm());
    assertThat(header.getRevision()).isPositive();
  }

  private static void assertGone(long lease) {
    for (MemberProcess each : cluster.members()) {
      assertThat(LoopbackCluster.remainingSeconds(each, lease)).isEqualTo(-1);
      assertThat(LoopbackCluster.leaseIds(each)).doesNotContain(lease);
    }
  }

  @ThroughLeaderAndFollower
  void aGrantAnswersAPositiveIdAndTheTtlAndKeepsTheRevision() {
    long before = Keys.put(member, key("a"), "1");
    LeaseGrantResponse granted = member.grant(0, 10);
    assertThat(granted.getID()).isPositive();
    assertThat(granted.getTTL()).isEqualTo(10);
    assertThat(granted.getError()).isEmpty();
    assertComplete(granted.getHeader(), member);
    assertThat(granted.getHeader().getRevision()).isEqualTo(before);
  }

  @ThroughLeaderAndFollower
  void shortTtlsAreRaisedToTheMinimum() {
    assertThat(effectiveTtl(1)).isEqualTo(2);
    assertThat(effectiveTtl(0)).isEqualTo(2);
    assertThat(effectiveTtl(-5)).isEqualTo(2);
  }

  @ThroughLeaderAndFollower
  void theLongestTtlIsGrantedAndOneSecondMoreIsNot() {
    assertThat(effectiveTtl(9_000_000_000L)).isEqualTo(9_000_000_000L);
    assertRefused(
        () -> effectiveTtl(9_000_000_001L), Code.OUT_OF_RANGE, "etcdserver: too large lease TTL");
  }

  @ThroughLeaderAndFollower
  void anIdThatIsTakenIsRefusedAndItsLeaseStaysAsItWas() {
    assertThat(member.grant(1, TTL_SECONDS).getID()).isEqualTo(1);
    for (MemberProcess each : cluster.members()) {
      assertRefused(
          () -> each.grant(1, 60), Code.FAILED_PRECONDITION, "etcdserver: lease already exists");
    }
    LeaseTimeToLiveResponse first = member.timeToLive(1, false);
    assertThat(first.getGrantedTTL()).isEqualTo(TTL_SECONDS);
    assertThat(first.getTTL()).isGreaterThan(TTL_SECONDS - 60);
  }

  @Test
  void negativeAndExtremeIdsSurviveARestartAndRevokeDeletesTheirKeys() {
    long[] ids = {-1, Long.MAX_VALUE, Long.MIN_VALUE};
    for (int i = 0; i < ids.length; i++) {
      member = cluster.member(i);
      assertThat(member.grant(ids[i], TTL_SECONDS).getID()).isEqualTo(ids[i]);
      Keys.put(member, key("k" + i), "v", ids[i]);
    }
    cluster.crashAndRestart();
    for (int i = 0; i < ids.length; i++) {
      member = cluster.member(i);
      assertThat(LoopbackCluster.leaseIds(member))
          .contains(ids[(i + 1) % ids.length], ids[(i + 2) % ids.length]);
      LeaseTimeToLiveResponse kept = member.timeToLive(ids[i], true);
      assertThat(kept.getGrantedTTL()).isEqualTo(TTL_SECONDS);
      assertThat(kept.getKeysList()).containsExactly(bytes(key("k" + i)));
    }
    for (int i = 0; i < ids.length; i++) {
      member = cluster.member((i + 1) % ids.length);
      member.revoke(ids[i]);
      for (MemberProcess each : cluster.members()) {
        assertThat(Keys.get(each, key("k" + i))).isNull();
      }
    }
  }

  @ThroughLeaderAndFollower
  void aRevokedIdMayBeGrantedAgainAndBeginsAnew() {
    assertThat(member.grant(7, TTL_SECONDS).getTTL()).isEqualTo(TTL_SECONDS);
    long put = Keys.put(member, key("a"), "v", 7);
    assertThat(member.revoke(7)).isEqualTo(put + 1);
    assertThat(member.grant(7, 60).getTTL()).isEqualTo(60);
    LeaseTimeToLiveResponse fresh = member.timeToLive(7, true);
    assertThat(fresh.getGrantedTTL()).isEqualTo(60);
    assertThat(fresh.getTTL()).isBetween(50L, 60L);
    assertThat(fresh.getKeysList()).isEmpty();
  }

  @Test
  void idsChosenByDifferentMembersAtTheSameTimeAreDistinct() throws Exception {
    LeaseGrantRequest chooseForMe = LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
    List<Future<LeaseGrantResponse>> answers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      for (MemberProcess each : cluster.members()) {
        answers.add(LeaseGrpc.newFutureStub(each.channel()).leaseGrant(chooseForMe));
      }
    }

    List<Long> ids = new ArrayList<>();
    for (Future<LeaseGrantResponse> answer : answers) {
      ids.add(answer.get(60, TimeUnit.SECONDS).getID());
    }

    assertThat(ids).hasSize(150).doesNotHaveDuplicates().allMatch(id -> id > 0);
  }

  @ThroughLeaderAndFollower
  void aLeaseIsRenewedThroughAnotherMemberAsSoonAsItIsGranted() {
    for (MemberProcess other : cluster.othersThan(member)) {
      for (int i = 0; i < 5; i++) {
        assertThat(renew(other, grant()).getTTL()).isEqualTo(TTL_SECONDS);
      }
    }
  }

  private static void alarm(MemberProcess through, AlarmAction action) {
    MaintenanceGrpc.newBlockingStub(through.channel())
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(action)
                .setMemberID(through.status().getHeader().getMemberId())
                .setAlarm(AlarmType.NOSPACE)
                .build());
  }

  @ThroughLeaderAndFollower
  void withoutSpaceNoLeaseIsGrantedAndLeasesAreRenewedAndRevoked() {
    long lease = grant();
    long put = Keys.put(member, key("a"), "v", lease);
    alarm(member, AlarmAction.ACTIVATE);
    try {
      for (MemberProcess each : cluster.members()) {
        assertRefused(
            () -> each.grant(12, TTL_SECONDS),
            Code.RESOURCE_EXHAUSTED,
            "etcdserver: mvcc: database space exceeded");
      }
      assertGone(12);
      assertThat(renew(member, lease).getTTL()).isEqualTo(TTL_SECONDS);
      assertThat(member.revoke(lease)).isEqualTo(put + 1);
      assertThat(Keys.get(member, key("a"))).isNull();
      assertGone(lease);
    } finally {
      alarm(member, AlarmAction.DEACTIVATE);
    }
    assertThat(member.grant(12, TTL_SECONDS).getID()).isEqualTo(12);
  }

  @ThroughLeaderAndFollower
  void revokingWhatIsNotThereOrNoLongerIsNotFound() {
    String notFound = "etcdserver: requested lease not found";
    assertRefused(() -> member.revoke(999_999), Code.NOT_FOUND, notFound);
    long lease = grant();
    member.revoke(lease);
    for (MemberProcess each : cluster.members()) {
      assertRefused(() -> each.revoke(lease), Code.NOT_FOUND, notFound);
    }
  }

  @ThroughLeaderAndFollower
  void revokingALeaseWithoutKeysKeepsTheRevision() {
    long lease = grant();
    long before = Keys.put(member, key("a"), "1");
    assertThat(member.revoke(lease)).isEqualTo(before);
    assertThat(Keys.revision(member)).isEqualTo(before);
  }

  @ThroughLeaderAndFollower
  void keysOfARevokedLeaseAreDeletedAtOneRevisionAndSentInOneResponse() {
    long lease = grant();
    for (String name : List.of("c", "a", "e", "b", "d")) {
      Keys.put(member, key(name), "value of " + name, lease);
    }
    long before = Keys.put(member, key("free"), "1");
    List<RecordingWatcher> withPrevious = new ArrayList<>();
    try (RecordingWatcher plain =
        RecordingWatcher.create(
            member,
            WatchCreateRequest.newBuilder()
                .setKey(bytes(prefix))
                .setRangeEnd(Keys.endOf(prefix))
                .setStartRevision(before + 1)
                .build())) {
      for (MemberProcess each : cluster.members()) {
        withPrevious.add(RecordingWatcher.prefix(each, prefix, before + 1));
      }
      assertThat(member.revoke(lease)).isEqualTo(before + 1);
      // Receiving the later event proves that no other came before it.
      assertThat(Keys.put(member, key("after"), "1")).isEqualTo(before + 2);

      assertThat(deletedAtOnce(plain, before + 1)).noneMatch(Event::hasPrevKv);
      for (RecordingWatcher watcher : withPrevious) {
        assertThat(deletedAtOnce(watcher, before + 1))
            .allSatisfy(
                event -> {
                  String name = event.getKv().getKey().toStringUtf8().substring(prefix.length());
                  assertThat(event.getPrevKv().getLease()).isEqualTo(lease);
                  assertThat(event.getPrevKv().getValue().toStringUtf8())
                      .isEqualTo("value of " + name);
                });
      }
    } finally {
      withPrevious.forEach(RecordingWatcher::close);
    }
  }

  /** Checks that the keys a to e, and then one more event, are all that came, and how. */
  private List<Event> deletedAtOnce(RecordingWatcher watcher, long revision) {
    assertThat(watcher.awaitEvents(6, SETTLED_MAX)).hasSize(6);
    List<Event> deletes = watcher.batches().get(0).response().getEventsList().subList(0, 5);
    assertThat(deletes)
        .allMatch(event -> event.getType() == EventType.DELETE)
        .extracting(Event::getKv)
        .containsExactly(
            deletedKey("a", revision),
            deletedKey("b", revision),
            deletedKey("c", revision),
            deletedKey("d", revision),
            deletedKey("e", revision));
    return deletes;
  }

  private KeyValue deletedKey(String name, long revision) {
    return KeyValue.newBuilder().setKey(bytes(key(name))).setModRevision(revision).build();
  }

  @ThroughLeaderAndFollower
  void afterARevokeNoMemberReadsItsKeysOrKnowsTheLease() {
    for (int i = 0; i < 5; i++) {
      long lease = grant();
      long put = Keys.put(member, key("a"), "v", lease);
      assertThat(member.revoke(lease)).isEqualTo(put + 1);
      for (MemberProcess each : cluster.members()) {
        assertThat(Keys.get(each, key("a"))).isNull();
        assertThat(LoopbackCluster.remainingSeconds(each, lease)).isEqualTo(-1);
      }
    }
  }

  /**
   * Plays a scenario that needs one leader from beginning to end; when leadership moved meanwhile
   * it shows nothing, and is played again.
   */
  private static void underOneLeader(Consumer<MemberProcess> scenario) {
    for (int play = 1; ; play++) {
      cluster.awaitReady();
      MemberProcess leader = cluster.leader();
      long term = leader.status().getRaftTerm();
      try {
        scenario.accept(leader);
        return;
      } catch (AssertionError | HarnessException e) {
        cluster.awaitReady();
        if (play == PLAYS_MAX || cluster.leader().status().getRaftTerm() == term) {
          throw e;
        }
      }
    }
  }

  @Test
  void renewalDuringARevokeWaitsAndReturnsTtlZero() {
    underOneLeader(
        leader -> {
          long lease = LoopbackCluster.grant(leader, TTL_SECONDS);
          List<MemberProcess> followers = cluster.othersThan(leader);
          try (var renewals = GrpcStream.renewals(leader)) {
            assertThat(renewals.ask(renewal(lease)).getTTL()).isEqualTo(TTL_SECONDS);
            Future<LeaseRevokeResponse> revoked;
            // With both followers frozen nothing is committed; the pause is too short for an
            // election.
            followers.forEach(MemberProcess::freeze);
            try {
              revoked = revokeLater(leader, lease);
              Conditions.letPass(ARRIVAL);
              renewals.send(renewal(lease));
              Conditions.letPass(ARRIVAL);
              assertThat(renewals.hasAnswer()).isFalse();
              assertThat(revoked.isDone()).isFalse();
            } finally {
              followers.forEach(MemberProcess::thaw);
            }
            LeaseKeepAliveResponse waited = renewals.next();
            assertThat(waited.getID()).isEqualTo(lease);
            assertThat(waited.getTTL()).isZero();
            assertThat(answerOf(revoked).hasHeader()).isTrue();
          }
        });
  }

  @ThroughLeaderAndFollower
  void renewalsDuringARevokeTellARevisionBeforeItOrFindNothing() {
    int renewalsOfARound = 200;
    for (MemberProcess revoker : cluster.members()) {
      long lease = grant();
      long before = Keys.put(member, key("a"), "v", lease);
      try (var renewals = GrpcStream.renewals(member)) {
        assertThat(renewals.ask(renewal(lease)).getTTL()).isEqualTo(TTL_SECONDS);
        Future<LeaseRevokeResponse> revoked = revokeLater(revoker, lease);
        for (int i = 0; i < renewalsOfARound; i++) {
          renewals.send(renewal(lease));
        }
        for (int i = 0; i < renewalsOfARound; i++) {
          LeaseKeepAliveResponse answer = renewals.next();
          assertThat(answer.getTTL()).isIn(0L, TTL_SECONDS);
          if (answer.getTTL() > 0) {
            assertThat(answer.getHeader().getRevision()).isLessThanOrEqualTo(before);
          }
        }
        assertThat(answerOf(revoked).getHeader().getRevision()).isEqualTo(before + 1);
        assertThat(renewals.ask(renewal(lease)).getTTL()).isZero();
      }
    }
  }

  @ThroughLeaderAndFollower
  void aRenewalAnswersTheFullTtlOnEveryMember() {
    long lease = grant();
    // The TTL is rounded down to whole seconds, so any elapsed time shows at once.
    Conditions.await(
        "some of the TTL is spent",
        SETTLED_MAX,
        () -> LoopbackCluster.remainingSeconds(member, lease) < TTL_SECONDS);
    for (MemberProcess each : cluster.members()) {
      LeaseKeepAliveResponse renewed = renew(each, lease);
      assertThat(renewed.getID()).isEqualTo(lease);
      assertThat(renewed.getTTL()).isEqualTo(TTL_SECONDS);
      assertComplete(renewed.getHeader(), each);
    }
  }

  @ThroughLeaderAndFollower
  void anUnknownLeaseIsAnsweredWithZeroAndTheStreamGoesOn() {
    long lease = grant();
    try (var renewals = GrpcStream.renewals(member)) {
      LeaseKeepAliveResponse unknown = renewals.ask(renewal(999_999));
      assertThat(unknown.getID()).isEqualTo(999_999);
      assertThat(unknown.getTTL()).isZero();
      assertThat(renewals.ask(renewal(lease)).getTTL()).isEqualTo(TTL_SECONDS);
      assertThat(renewals.isEnded()).isFalse();
    }
  }

  @ThroughLeaderAndFollower
  void interleavedLeasesOnOneStreamGetOneAnswerForEachRequest() {
    List<Long> asked = new ArrayList<>();
    List<Long> leases = LongStream.range(0, 10).mapToObj(i -> grant()).toList();
    List<Long> answered = new ArrayList<>();
    try (var renewals = GrpcStream.renewals(member)) {
      for (int round = 0; round < 30; round++) {
        for (long lease : leases) {
          renewals.send(renewal(lease));
          asked.add(lease);
        }
      }
      renewals.halfClose();
      assertThat(renewals.end().getCode()).isEqualTo(Code.OK);
      while (renewals.hasAnswer()) {
        LeaseKeepAliveResponse answer = renewals.next();
        assertThat(answer.getTTL()).isEqualTo(TTL_SECONDS);
        answered.add(answer.getID());
      }
    }
    // Responses may be reordered when one has to wait; those for one lease are identical.
    assertThat(answered).containsExactlyInAnyOrderElementsOf(asked);
  }

  @ThroughLeaderAndFollower
  void theSameRequestTwiceThenHalfCloseIsTwoAnswersAndOk() {
    long lease = grant();
    try (var renewals = GrpcStream.renewals(member)) {
      renewals.send(renewal(lease));
      renewals.send(renewal(lease));
      renewals.halfClose();
      assertThat(renewals.next().getTTL()).isEqualTo(TTL_SECONDS);
      assertThat(renewals.next().getTTL()).isEqualTo(TTL_SECONDS);
      assertThat(renewals.end().getCode()).isEqualTo(Code.OK);
      assertThat(renewals.hasAnswer()).isFalse();
    }
  }

  @ThroughLeaderAndFollower
  void halfCloseWithoutARequestIsOk() {
    try (var renewals = GrpcStream.renewals(member)) {
      renewals.halfClose();
      assertThat(renewals.end().getCode()).isEqualTo(Code.OK);
      assertThat(renewals.hasAnswer()).isFalse();
    }
  }

  /** All members at once, for the sake of time. */
  @Test
  void renewalsThroughEveryMemberExtendTheLease() {
    long ttlSeconds = 2;
    Map<MemberProcess, Long> leases = new HashMap<>();
    for (MemberProcess each : cluster.members()) {
      long lease = LoopbackCluster.grant(each, ttlSeconds);
      Keys.put(each, key(each.name()), "v", lease);
      leases.put(each, lease);
    }
    // Twice what they would live without.
    for (int renewals = 1; renewals <= 10; renewals++) {
      Conditions.letPass(Duration.ofMillis(400));
      leases.forEach(
          (each, lease) -> assertThat(renew(each, lease).getTTL()).isEqualTo(ttlSeconds));
    }
    for (MemberProcess each : cluster.members()) {
      assertThat(Keys.withPrefix(each, prefix)).hasSize(leases.size());
    }
  }

  /** A leader and a follower detect the loss differently; testing one follower is enough. */
  @ThroughLeaderAndFollower
  void aMemberWithoutLeaderRefusesWhoRequiresOneAndCutsThemAfterAWhile() {
    long lease = grant();
    List<MemberProcess> others = cluster.othersThan(member);
    try (var open = GrpcStream.renewalsRequiringLeader(member)) {
      assertThat(open.ask(renewal(lease)).getTTL()).isEqualTo(TTL_SECONDS);
      others.forEach(MemberProcess::freeze);
      try {
        Conditions.await(
            "the member has no leader", SETTLED_MAX, () -> member.status().getLeader() == 0);
        try (var late = GrpcStream.renewalsRequiringLeader(member)) {
          assertNoLeader(late.end());
        }
        assertThat(open.isEnded()).isFalse();
        assertNoLeader(open.end());
      } finally {
        others.forEach(MemberProcess::thaw);
      }
    }
    cluster.awaitReady();
    assertThat(renew(member, lease).getTTL()).isEqualTo(TTL_SECONDS);
  }

  private static void assertNoLeader(Status end) {
    assertThat(end.getCode()).isEqualTo(Code.UNAVAILABLE);
    assertThat(end.getDescription()).isEqualTo("etcdserver: no leader");
  }

  @Test
  void renewalDoesNotReviveAnExpiredLeaseWhoseRevokeIsUncommitted() {
    Duration ttl = Duration.ofSeconds(2);
    underOneLeader(
        leader -> {
          long askedNanos = System.nanoTime();
          long lease = LoopbackCluster.grant(leader, ttl.toSeconds());
          long grantedNanos = System.nanoTime();
          Keys.put(leader, key("a"), "v", lease);
          List<MemberProcess> followers = cluster.othersThan(leader);
          try (var renewals = GrpcStream.renewals(leader)) {
            assertThat(renewals.ask(renewal(999_999)).getTTL()).isZero();
            letPassUntil(askedNanos + ttl.minusMillis(200).toNanos());
            // From here on the revoke that expiry asks for cannot be committed.
            followers.forEach(MemberProcess::freeze);
            try {
              letPassUntil(grantedNanos + ttl.plus(ARRIVAL).toNanos());
              renewals.send(renewal(lease));
              Conditions.letPass(ARRIVAL);
              assertThat(renewals.hasAnswer()).isFalse();
            } finally {
              followers.forEach(MemberProcess::thaw);
            }
            assertThat(renewals.next().getTTL()).isZero();
          }
          assertThat(Keys.get(leader, key("a"))).isNull();
          assertGone(lease);
        });
  }

  private static void letPassUntil(long nanos) {
    Conditions.letPass(Duration.ofNanos(nanos - System.nanoTime()));
  }

  @ThroughLeaderAndFollower
  void aRevokedLeaseIsNotRenewedThroughAnyMember() {
    for (int i = 0; i < 5; i++) {
      long lease = grant();
      member.revoke(lease);
      for (MemberProcess each : cluster.members()) {
        assertThat(renew(each, lease).getTTL()).isZero();
      }
    }
  }

  /**
   * A lease and its last renewal.
   *
   * @param sentNanos before the renewal was sent, on this machine's monotonic clock
   * @param answeredNanos after its answer, on the same clock
   */
  private record Renewed(long lease, long sentNanos, long answeredNanos) {
    static Renewed through(MemberProcess member, long lease, long ttlSeconds) {
      long sentNanos = System.nanoTime();
      assertThat(renew(member, lease).getTTL()).isEqualTo(ttlSeconds);
      return new Renewed(lease, sentNanos, System.nanoTime());
    }

    void assertEndedInTime(long endedNanos, Duration ttl) {
      assertThat(Duration.ofNanos(endedNanos - sentNanos)).isGreaterThanOrEqualTo(ttl);
      assertThat(Duration.ofNanos(endedNanos - answeredNanos))
          .isLessThanOrEqualTo(ttl.plus(LATE_MAX));
    }
  }

  /** All members at once, for the sake of time. */
  @Test
  void leasesExpireOnTimeNeverEarlyAndDeleteTheirKeys() {
    // Outlasts the preparations below on a busy machine.
    Duration ttl = Duration.ofSeconds(5);
    Map<MemberProcess, Renewed> withKeys = new HashMap<>();
    Map<MemberProcess, Renewed> withoutKeys = new HashMap<>();
    List<RecordingWatcher> watchers = new ArrayList<>();
    try {
      Map<MemberProcess, Long> leases = new HashMap<>();
      Map<MemberProcess, Long> bare = new HashMap<>();
      for (MemberProcess each : cluster.members()) {
        leases.put(each, LoopbackCluster.grant(each, ttl.toSeconds()));
        bare.put(each, LoopbackCluster.grant(each, ttl.toSeconds()));
        for (String name : List.of("/b", "/a")) {
          Keys.put(each, key(each.name() + name), "v", leases.get(each));
        }
      }
      long start = Keys.revision(cluster.member(0)) + 1;
      for (MemberProcess each : cluster.members()) {
        watchers.add(RecordingWatcher.prefix(each, prefix, start));
      }
      for (MemberProcess each : cluster.members()) {
        withKeys.put(each, Renewed.through(each, leases.get(each), ttl.toSeconds()));
        withoutKeys.put(each, Renewed.through(each, bare.get(each), ttl.toSeconds()));
      }
      assertDisappearInTime(withoutKeys, ttl);
      for (RecordingWatcher watcher : watchers) {
        assertThat(watcher.awaitEvents(6, SETTLED_MAX)).hasSize(6);
        withKeys.forEach((each, renewed) -> assertReceivedInTime(watcher, each, renewed, ttl));
      }
      withKeys.values().forEach(renewed -> assertGone(renewed.lease()));
    } finally {
      watchers.forEach(RecordingWatcher::close);
    }
  }

  private static void assertDisappearInTime(Map<MemberProcess, Renewed> leases, Duration ttl) {
    Map<MemberProcess, Renewed> left = new HashMap<>(leases);
    Conditions.await(
        "leases without keys disappear",
        SETTLED_MAX,
        () -> {
          left.entrySet()
              .removeIf(
                  entry -> {
                    boolean isThere =
                        LoopbackCluster.leaseIds(entry.getKey()).contains(entry.getValue().lease());
                    if (!isThere) {
                      entry.getValue().assertEndedInTime(System.nanoTime(), ttl);
                    }
                    return !isThere;
                  });
          return left.isEmpty();
        });
  }

  private void assertReceivedInTime(
      RecordingWatcher watcher, MemberProcess holder, Renewed renewed, Duration ttl) {
    List<RecordingWatcher.Received> received =
        watcher.batches().stream()
            .filter(
                batch ->
                    batch.response().getEventsList().stream()
                        .anyMatch(event -> event.getPrevKv().getLease() == renewed.lease()))
            .toList();
    assertThat(received).hasSize(1);
    List<Event> ended =
        received.get(0).response().getEventsList().stream()
            .filter(event -> event.getPrevKv().getLease() == renewed.lease())
            .toList();
    long revision = ended.get(0).getKv().getModRevision();
    assertThat(ended)
        .allMatch(event -> event.getType() == EventType.DELETE)
        .extracting(Event::getKv)
        .containsExactly(
            deletedKey(holder.name() + "/a", revision), deletedKey(holder.name() + "/b", revision));
    renewed.assertEndedInTime(received.get(0).atNanos(), ttl);
  }

  /**
   * Through all members in turn: the ends of so many leases are waited for only once. Whether a put
   * fails is asked, not how long it takes.
   */
  @Test
  void putsSucceedWhileTenThousandLeasesExpireTogether() {
    int count = 10_000;
    long endNanos = System.nanoTime() + Duration.ofSeconds(4).toNanos();
    // Leases granted late still get the minimum TTL, and expire with the others.
    List<Long> leases =
        BulkGrants.many(
            cluster.members(),
            count,
            () -> Math.max(2, Duration.ofNanos(endNanos - System.nanoTime()).toSeconds()),
            256,
            granted -> {});
    assertThat(leases).hasSize(count).doesNotHaveDuplicates();
    do {
      for (MemberProcess each : cluster.members()) {
        assertThat(putWithoutDeadline(each, key(each.name()))).isPositive();
      }
    } while (!LoopbackCluster.leaseIds(cluster.member(0)).isEmpty());
  }

  /** The time limit of the test is the only one. */
  private static long putWithoutDeadline(MemberProcess through, String key) {
    return KVGrpc.newBlockingStub(through.channel())
        .put(putRequest(key, "v").build())
        .getHeader()
        .getRevision();
  }

  @ThroughLeaderAndFollower
  void timeToLiveTellsWhatIsLeftAndTheKeysOnlyWhenAsked() {
    long lease = grant();
    for (String name : List.of("c", "a", "b")) {
      Keys.put(member, key(name), "v", lease);
    }
    LeaseTimeToLiveResponse plain = member.timeToLive(lease, false);
    assertThat(plain.getID()).isEqualTo(lease);
    assertThat(plain.getTTL()).isBetween(TTL_SECONDS - 60, TTL_SECONDS);
    assertThat(plain.getGrantedTTL()).isEqualTo(TTL_SECONDS);
    assertThat(plain.getKeysList()).isEmpty();
    assertThat(member.timeToLive(lease, true).getKeysList())
        .containsExactly(bytes(key("a")), bytes(key("b")), bytes(key("c")));
    assertThat(member.timeToLive(member.grant(0, 1).getID(), false).getGrantedTTL()).isEqualTo(2);
  }

  @ThroughLeaderAndFollower
  void timeToLiveOfAnUnknownLeaseIsMinusOne() {
    LeaseTimeToLiveResponse unknown = member.timeToLive(999_999, true);
    assertThat(unknown.getID()).isEqualTo(999_999);
    assertThat(unknown.getTTL()).isEqualTo(-1);
    assertThat(unknown.getGrantedTTL()).isZero();
    assertThat(unknown.getKeysList()).isEmpty();
    assertComplete(unknown.getHeader(), member);
  }

  /** All members at once, for the sake of time. */
  @Test
  void timeToLiveIsZeroInTheLastSecond() {
    Map<MemberProcess, Long> leases = new HashMap<>();
    for (MemberProcess each : cluster.members()) {
      leases.put(each, LoopbackCluster.grant(each, 2));
    }
    Set<MemberProcess> seenAtZero = new HashSet<>();
    Conditions.await(
        "every lease is seen in its last second",
        SETTLED_MAX,
        () -> {
          leases.forEach(
              (each, lease) -> {
                LeaseTimeToLiveResponse left = each.timeToLive(lease, false);
                if (left.getTTL() == 0) {
                  assertThat(left.getGrantedTTL()).isEqualTo(2);
                  seenAtZero.add(each);
                }
              });
          return seenAtZero.size() == leases.size();
        });
  }

  @ThroughLeaderAndFollower
  void everyMemberTellsTheSameTimeToLive() {
    long lease = grant();
    Keys.put(member, key("a"), "v", lease);
    LeaseTimeToLiveResponse here = member.timeToLive(lease, true);
    for (MemberProcess each : cluster.members()) {
      LeaseTimeToLiveResponse there = each.timeToLive(lease, true);
      assertThat(there.getTTL()).isBetween(here.getTTL() - 5, here.getTTL());
      assertThat(there.getGrantedTTL()).isEqualTo(here.getGrantedTTL());
      assertThat(there.getKeysList()).isEqualTo(here.getKeysList()).hasSize(1);
    }
  }

  @ThroughLeaderAndFollower
  void leasesHasWhatWasGrantedThroughAnyMember() {
    for (int i = 0; i < 5; i++) {
      long lease = grant();
      for (MemberProcess each : cluster.members()) {
        assertThat(LoopbackCluster.leaseIds(each)).hasSize(i + 1).contains(lease);
      }
    }
  }

  @ThroughLeaderAndFollower
  void withoutLeasesTheListIsEmpty() {
    assertThat(LoopbackCluster.leaseIds(member)).isEmpty();
    long lease = grant();
    assertThat(LoopbackCluster.leaseIds(member)).containsExactly(lease);
    member.revoke(lease);
    assertThat(LoopbackCluster.leaseIds(member)).isEmpty();
  }
}
