package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;
import static io.leasehold.cluster.Keys.deleteRequest;
import static io.leasehold.cluster.Keys.op;
import static io.leasehold.cluster.Keys.putRequest;
import static io.leasehold.cluster.Keys.rangeRequest;
import static io.leasehold.cluster.Keys.txnRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.Compare.CompareResult;
import io.leasehold.api.etcdserverpb.Compare.CompareTarget;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeRequest.SortOrder;
import io.leasehold.api.etcdserverpb.RangeRequest.SortTarget;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.harness.MemberProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Tests keys through the leader and a follower. */
@Tag("cluster")
final class KeysIT extends OnSharedCluster {

  private PutRequest.Builder putOf(String name, String value) {
    return putRequest(key(name), value);
  }

  private PutResponse put(PutRequest.Builder put) {
    return member.keys().put(put.build());
  }

  private long put(String name, String value) {
    return put(putOf(name, value)).getHeader().getRevision();
  }

  private void put(String name, long leaseId) {
    assertThat(put(putOf(name, "v").setLease(leaseId)).hasHeader()).isTrue();
  }

  private RangeRequest.Builder rangeOf(String name) {
    return rangeRequest(key(name));
  }

  /** Returns the range of all keys of this test. */
  private RangeRequest.Builder all() {
    return rangeRequest(key("")).setRangeEnd(endOfPrefix());
  }

  private ByteString endOfPrefix() {
    return Keys.endOf(prefix);
  }

  private RangeResponse range(RangeRequest.Builder range) {
    return member.keys().range(range.build());
  }

  private KeyValue get(String name) {
    RangeResponse response = range(rangeOf(name));
    assertThat(response.getKvsCount()).as(name).isEqualTo(1);
    return response.getKvs(0);
  }

  private boolean exists(String name) {
    return range(rangeOf(name)).getCount() == 1;
  }

  private List<String> names(RangeResponse response) {
    return response.getKvsList().stream()
        .map(keyValue -> keyValue.getKey().toStringUtf8().substring(prefix.length()))
        .toList();
  }

  private DeleteRangeResponse delete(String name) {
    return member.keys().deleteRange(deleteRequest(key(name)).setPrevKv(true).build());
  }

  private TxnResponse txn(TxnRequest.Builder txn) {
    return member.keys().txn(txn.build());
  }

  private RequestOp putOp(String name, String value) {
    return op(putOf(name, value));
  }

  private RequestOp rangeOp(String name) {
    return op(rangeOf(name));
  }

  private RequestOp deleteOp(String name, ByteString end) {
    return op(deleteRequest(key(name)).setRangeEnd(end));
  }

  private Compare.Builder compare(String name, CompareTarget target, CompareResult result) {
    return Compare.newBuilder().setKey(bytes(key(name))).setTarget(target).setResult(result);
  }

  private boolean holds(Compare.Builder comparison) {
    return txn(TxnRequest.newBuilder().addCompare(comparison)).getSucceeded();
  }

  private List<String> attached(long leaseId) {
    return member.timeToLive(leaseId, true).getKeysList().stream()
        .map(each -> each.toStringUtf8().substring(prefix.length()))
        .toList();
  }

  private long revision() {
    return range(rangeOf("nothing")).getHeader().getRevision();
  }

  @ThroughLeaderAndFollower
  void putWithAnUnknownLeaseWritesNothing() {
    long before = revision();
    assertRefused(() -> put("a", 999_999), Code.NOT_FOUND, "etcdserver: requested lease not found");
    assertThat(exists("a")).isFalse();
    assertThat(revision()).isEqualTo(before);
  }

  @ThroughLeaderAndFollower
  void aKeyEndsWithTheLeaseItWasLastPutWith() {
    long first = grant();
    long second = grant();
    put("a", first);
    put("a", second);
    long before = revision();
    assertThat(member.revoke(first)).isEqualTo(before);
    assertThat(exists("a")).isTrue();
    assertThat(member.revoke(second)).isEqualTo(before + 1);
    assertThat(exists("a")).isFalse();
  }

  @ThroughLeaderAndFollower
  void aPutWithoutLeaseDetaches() {
    long lease = grant();
    put("a", lease);
    put("a", "free");
    assertThat(attached(lease)).isEmpty();
    member.revoke(lease);
    assertThat(get("a").getLease()).isZero();
  }

  @ThroughLeaderAndFollower
  void aDeletedKeyIsNoLongerAttached() {
    long lease = grant();
    put("a", lease);
    put("b", lease);
    assertThat(attached(lease)).containsExactly("a", "b");
    assertThat(delete("a").getDeleted()).isEqualTo(1);
    assertThat(attached(lease)).containsExactly("b");
  }

  @ThroughLeaderAndFollower
  void puttingAgainWithTheSameLeaseAttachesOnce() {
    long lease = grant();
    put("a", lease);
    put("a", lease);
    assertThat(attached(lease)).containsExactly("a");
    assertThat(get("a").getVersion()).isEqualTo(2);
  }

  @ThroughLeaderAndFollower
  void aPutMayKeepTheLease() {
    long lease = grant();
    put("a", lease);
    assertThat(put(putOf("a", "new").setIgnoreLease(true)).hasHeader()).isTrue();
    assertThat(get("a").getLease()).isEqualTo(lease);
    assertThat(get("a").getValue()).isEqualTo(bytes("new"));
    assertThat(attached(lease)).containsExactly("a");
    assertRefused(
        () -> put(putOf("missing", "v").setIgnoreLease(true)),
        Code.INVALID_ARGUMENT,
        "etcdserver: key not found");
  }

  @ThroughLeaderAndFollower
  void whatIsKeptMustNotBeGiven() {
    assertRefused(
        () -> put(putOf("a", "v").setIgnoreLease(true).setLease(1)),
        Code.INVALID_ARGUMENT,
        "etcdserver: lease is provided");
    assertRefused(
        () -> put(putOf("a", "v").setIgnoreValue(true)),
        Code.INVALID_ARGUMENT,
        "etcdserver: value is provided");
  }

  @ThroughLeaderAndFollower
  void aPutMayMoveTheLeaseAndKeepTheValue() {
    long first = grant();
    long second = grant();
    put("a", first);
    assertThat(put(putOf("a", "").setIgnoreValue(true).setLease(second)).hasHeader()).isTrue();
    KeyValue moved = get("a");
    assertThat(moved.getValue()).isEqualTo(bytes("v"));
    assertThat(moved.getVersion()).isEqualTo(2);
    assertThat(moved.getLease()).isEqualTo(second);
    assertThat(attached(first)).isEmpty();
    assertThat(attached(second)).containsExactly("a");
  }

  @ThroughLeaderAndFollower
  void rangesTellTheLeaseAlsoWithoutValues() {
    long lease = grant();
    put("a", lease);
    KeyValue keyOnly = range(rangeOf("a").setKeysOnly(true)).getKvs(0);
    assertThat(keyOnly.getLease()).isEqualTo(lease);
    assertThat(keyOnly.getValue()).isEqualTo(ByteString.EMPTY);
  }

  @ThroughLeaderAndFollower
  void afterARestartKeysHangOnTheLeaseTheyWereLastPutWith() {
    long first = grant();
    long second = grant();
    put("a", first);
    put("b", first);
    put("a", second);
    member.kill();
    cluster.leader(member);
    member.start();
    cluster.awaitReady();
    assertThat(attached(first)).containsExactly("b");
    assertThat(attached(second)).containsExactly("a");
    member.revoke(first);
    assertThat(exists("a")).isTrue();
    assertThat(exists("b")).isFalse();
  }

  @ThroughLeaderAndFollower
  void previousKeyTellsItsLeaseAndIsAbsentForANewOne() {
    long lease = grant();
    assertThat(put(putOf("a", "v").setLease(lease).setPrevKv(true)).hasPrevKv()).isFalse();
    KeyValue previous = put(putOf("a", "w").setPrevKv(true)).getPrevKv();
    assertThat(previous.getValue()).isEqualTo(bytes("v"));
    assertThat(previous.getLease()).isEqualTo(lease);
  }

  @ThroughLeaderAndFollower
  void comparingAMissingKeyCountsItsNumbersAsZeroAndItsValueAsNothing() {
    for (CompareTarget number :
        List.of(
            CompareTarget.VERSION, CompareTarget.CREATE, CompareTarget.MOD, CompareTarget.LEASE)) {
      assertThat(holds(compare("missing", number, CompareResult.EQUAL))).isTrue();
      assertThat(holds(compare("missing", number, CompareResult.NOT_EQUAL))).isFalse();
    }
    for (CompareResult result :
        List.of(
            CompareResult.EQUAL,
            CompareResult.NOT_EQUAL,
            CompareResult.LESS,
            CompareResult.GREATER)) {
      assertThat(holds(compare("missing", CompareTarget.VALUE, result).setValue(bytes("x"))))
          .isFalse();
    }
  }

  @ThroughLeaderAndFollower
  void aComparisonOfARangeHoldsWhenItHoldsForEachKey() {
    put("a", "1");
    put("b", "1");
    put("b", "2");
    Compare.Builder versions =
        compare("", CompareTarget.VERSION, CompareResult.GREATER).setRangeEnd(endOfPrefix());
    assertThat(holds(versions.clone().setVersion(0))).isTrue();
    assertThat(holds(versions.clone().setVersion(1))).isFalse();
    Compare.Builder none =
        compare("x", CompareTarget.VERSION, CompareResult.EQUAL).setRangeEnd(endOfPrefix());
    assertThat(holds(none.clone().setVersion(0))).isTrue();
    assertThat(holds(none.clone().setVersion(1))).isFalse();
  }

  @ThroughLeaderAndFollower
  void onlyTheBranchThatRunsIsCheckedAndAFailureUndoesAllOfIt() {
    RequestOp badPut = op(putOf("bad", "v").setLease(999_999));
    TxnResponse passed = txn(txnRequest(putOp("a", "1")).addFailure(badPut));
    assertThat(passed.getSucceeded()).isTrue();
    long before = revision();
    assertRefused(
        () -> txn(txnRequest(putOp("b", "1"), badPut)),
        Code.NOT_FOUND,
        "etcdserver: requested lease not found");
    assertThat(exists("b")).isFalse();
    assertThat(revision()).isEqualTo(before);
  }

  @ThroughLeaderAndFollower
  void aTransactionSeesItsOwnPutsAndHasOneRevision() {
    long before = revision();
    TxnResponse response =
        txn(txnRequest(rangeOp("a"), putOp("a", "1"), putOp("b", "1"), rangeOp("a")));
    assertThat(response.getHeader().getRevision()).isEqualTo(before + 1);
    assertThat(response.getResponses(0).getResponseRange().getKvsCount()).isZero();
    KeyValue own = response.getResponses(3).getResponseRange().getKvs(0);
    assertThat(own.getValue()).isEqualTo(bytes("1"));
    assertThat(own.getModRevision()).isEqualTo(before + 1);
    assertThat(get("b").getModRevision()).isEqualTo(before + 1);
    TxnResponse reading = txn(txnRequest(rangeOp("a")));
    assertThat(reading.getHeader().getRevision()).isEqualTo(before + 1);
    TxnResponse idle = txn(txnRequest(deleteOp("missing", ByteString.EMPTY)));
    assertThat(idle.getHeader().getRevision()).isEqualTo(before + 1);
  }

  private TxnRequest.Builder acquire(String name, long lease) {
    RequestOp owner =
        op(all().setSortTarget(SortTarget.CREATE).setSortOrder(SortOrder.ASCEND).setLimit(1));
    return TxnRequest.newBuilder()
        .addCompare(compare(name, CompareTarget.CREATE, CompareResult.EQUAL).setCreateRevision(0))
        .addSuccess(op(putOf(name, "").setLease(lease)))
        .addSuccess(owner)
        .addFailure(rangeOp(name))
        .addFailure(owner);
  }

  @ThroughLeaderAndFollower
  void aFreeLockIsAcquiredAndTheSameSessionFindsItsOwnKey() {
    long lease = grant();
    TxnResponse acquired = txn(acquire("lock", lease));
    assertThat(acquired.getSucceeded()).isTrue();
    long created = acquired.getResponses(1).getResponseRange().getKvs(0).getCreateRevision();
    assertThat(created).isEqualTo(acquired.getHeader().getRevision());
    TxnResponse again = txn(acquire("lock", lease));
    assertThat(again.getSucceeded()).isFalse();
    assertThat(again.getResponses(0).getResponseRange().getKvs(0).getCreateRevision())
        .isEqualTo(created);
  }

  @ThroughLeaderAndFollower
  void leasesAreComparedAndInequalityToo() {
    long lease = grant();
    put("a", lease);
    put("b", "free");
    assertThat(holds(compare("a", CompareTarget.LEASE, CompareResult.EQUAL).setLease(lease)))
        .isTrue();
    assertThat(holds(compare("b", CompareTarget.LEASE, CompareResult.EQUAL).setLease(lease)))
        .isFalse();
    assertThat(holds(compare("b", CompareTarget.LEASE, CompareResult.NOT_EQUAL).setLease(lease)))
        .isTrue();
    assertThat(
            holds(compare("b", CompareTarget.VALUE, CompareResult.NOT_EQUAL).setValue(bytes("x"))))
        .isTrue();
  }

  @ThroughLeaderAndFollower
  void oneOperationTooManyIsRefused() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < 128; i++) {
      txn.addSuccess(putOp("k" + i, "v"));
    }
    assertThat(txn(txn).getResponsesCount()).isEqualTo(128);
    assertRefused(
        () -> txn(txn.addSuccess(putOp("more", "v"))),
        Code.INVALID_ARGUMENT,
        "etcdserver: too many operations in txn request");
  }

  @ThroughLeaderAndFollower
  void aKeyIsChangedAtMostOnce() {
    String duplicate = "etcdserver: duplicate key given in txn request";
    assertRefused(
        () -> txn(txnRequest(putOp("a", "1"), putOp("a", "2"))), Code.INVALID_ARGUMENT, duplicate);
    assertRefused(
        () -> txn(txnRequest(putOp("a", "1"), deleteOp("", endOfPrefix()))),
        Code.INVALID_ARGUMENT,
        duplicate);
    put("a", "1");
    TxnResponse twice =
        txn(
            txnRequest(deleteOp("", endOfPrefix()), deleteOp("a", ByteString.EMPTY))
                .addFailure(putOp("a", "2")));
    assertThat(twice.getResponses(0).getResponseDeleteRange().getDeleted()).isEqualTo(1);
    assertThat(twice.getResponses(1).getResponseDeleteRange().getDeleted()).isZero();
    assertThat(txn(txnRequest(putOp("a", "1")).addFailure(putOp("a", "2"))).getSucceeded())
        .isTrue();
  }

  @ThroughLeaderAndFollower
  void aNestedTransactionSharesTheRevisionAndChecksLeases() {
    long before = revision();
    TxnResponse response =
        txn(
            txnRequest(
                putOp("a", "1"),
                op(
                    TxnRequest.newBuilder()
                        .addCompare(compare("b", CompareTarget.VERSION, CompareResult.GREATER))
                        .addFailure(putOp("b", "1")))));
    assertThat(response.getResponses(1).getResponseTxn().getSucceeded()).isFalse();
    assertThat(get("a").getModRevision()).isEqualTo(before + 1);
    assertThat(get("b").getModRevision()).isEqualTo(before + 1);
    assertRefused(
        () ->
            txn(txnRequest(putOp("c", "1"), op(txnRequest(op(putOf("d", "1").setLease(999_999)))))),
        Code.NOT_FOUND,
        "etcdserver: requested lease not found");
    assertThat(exists("c")).isFalse();
  }

  @ThroughLeaderAndFollower
  void readsInATransactionSeeWhatWasAcknowledgedAndAnEmptyOperationIsRefused() {
    put("a", "1");
    member = anotherMember();
    TxnResponse response = txn(txnRequest(rangeOp("a")));
    assertThat(response.getResponses(0).getResponseRange().getKvsCount()).isEqualTo(1);
    assertRefused(
        () -> txn(txnRequest(RequestOp.getDefaultInstance())),
        Code.INVALID_ARGUMENT,
        "etcdserver: key not found");
  }

  @ThroughLeaderAndFollower
  void deletingNothingKeepsTheRevisionAndDeletedKeysAreAnswered() {
    long before = revision();
    DeleteRangeResponse none = delete("a");
    assertThat(none.getDeleted()).isZero();
    assertThat(none.getHeader().getRevision()).isEqualTo(before);
    put("a", "1");
    put("b", "2");
    DeleteRangeResponse both =
        member
            .keys()
            .deleteRange(deleteRequest(key("")).setRangeEnd(endOfPrefix()).setPrevKv(true).build());
    assertThat(both.getDeleted()).isEqualTo(2);
    assertThat(both.getPrevKvsList())
        .extracting(KeyValue::getValue)
        .containsExactly(bytes("1"), bytes("2"));
    assertThat(both.getHeader().getRevision()).isEqualTo(before + 3);
  }

  @ThroughLeaderAndFollower
  void aTransactionWithARevokedLeaseHasNoEffect() {
    long lease = grant();
    long before = member.revoke(lease);
    assertRefused(
        () -> txn(txnRequest(putOp("a", "1"), op(putOf("b", "1").setLease(lease)))),
        Code.NOT_FOUND,
        "etcdserver: requested lease not found");
    assertThat(exists("a")).isFalse();
    assertThat(revision()).isEqualTo(before);
  }

  @ThroughLeaderAndFollower
  void theOldestAndTheNewestOfAPrefixAreFoundInOneQuestion() {
    put("z", "1");
    long second = put("y", "1");
    put("x", "1");
    put("z", "2");
    RangeResponse oldest =
        range(all().setSortTarget(SortTarget.CREATE).setSortOrder(SortOrder.ASCEND).setLimit(1));
    assertThat(names(oldest)).containsExactly("z");
    assertThat(oldest.getMore()).isTrue();
    assertThat(oldest.getCount()).isEqualTo(3);
    RangeResponse before =
        range(
            all()
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setMaxCreateRevision(second)
                .setLimit(1));
    assertThat(names(before)).containsExactly("y");
  }

  @ThroughLeaderAndFollower
  void filtersDoNotCountAndSortingIsUpwards() {
    long first = put("a", "3");
    long second = put("b", "2");
    long third = put("c", "1");
    RangeResponse filtered = range(all().setMinModRevision(second).setMaxModRevision(third));
    assertThat(names(filtered)).containsExactly("b", "c");
    assertThat(filtered.getCount()).isEqualTo(3);
    assertThat(names(range(all().setMaxModRevision(first)))).containsExactly("a");
    assertThat(names(range(all().setSortTarget(SortTarget.VALUE)))).containsExactly("c", "b", "a");
    assertThat(names(range(all().setSortOrder(SortOrder.DESCEND)))).containsExactly("c", "b", "a");
  }

  @ThroughLeaderAndFollower
  void aZeroByteMeansFromTheKeyOnAndTwoMeanEverything() {
    put("a", "1");
    put("b", "1");
    ByteString zero = ByteString.copyFrom(new byte[1]);
    RangeResponse fromKey = range(rangeOf("b").setRangeEnd(zero).setKeysOnly(true));
    assertThat(fromKey.getKvs(0).getKey()).isEqualTo(bytes(key("b")));
    RangeResponse everything =
        range(RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).setCountOnly(true));
    assertThat(everything.getCount()).isGreaterThanOrEqualTo(fromKey.getCount() + 1);
  }

  @ThroughLeaderAndFollower
  void historyIsReadUntilItIsCompacted() {
    long first = put("a", "1");
    long second = put("a", "2");
    RangeResponse then = range(rangeOf("a").setRevision(first));
    assertThat(then.getKvs(0).getValue()).isEqualTo(bytes("1"));
    assertThat(then.getHeader().getRevision()).isEqualTo(second);
    assertRefused(
        () -> range(rangeOf("a").setRevision(second + 1)),
        Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision is a future revision");
    assertThat(member.compact(second)).isEqualTo(second);
    assertThat(range(rangeOf("a").setRevision(second)).getKvsCount()).isEqualTo(1);
    assertRefused(
        () -> range(rangeOf("a").setRevision(first)),
        Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision has been compacted");
    assertRefused(
        () -> member.keys().compact(CompactionRequest.newBuilder().setRevision(second + 1).build()),
        Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision is a future revision");
    RangeResponse counted = range(all().setCountOnly(true));
    assertThat(counted.getCount()).isEqualTo(1);
    assertThat(counted.getKvsList()).isEmpty();
  }

  @ThroughLeaderAndFollower
  void everyMemberReadsWhatWasAcknowledgedThroughAnother() {
    for (int i = 0; i < 20; i++) {
      put("a", String.valueOf(i));
      for (MemberProcess reader : cluster.members()) {
        assertThat(Keys.get(reader, key("a")).getValue()).isEqualTo(bytes(String.valueOf(i)));
      }
    }
  }

  @ThroughLeaderAndFollower
  void valuesAsLargeAsARequestMayBeAndAnswersOfManyOfThemArriveWhole() {
    String value = "0123456789".repeat(157_000);
    TxnRequest.Builder readAndDelete = TxnRequest.newBuilder();
    for (int i = 0; i < 8; i++) {
      put("large" + i, value + i);
    }
    readAndDelete.addSuccess(op(all())).addSuccess(deleteOp("", endOfPrefix()));
    TxnResponse response = txn(readAndDelete);
    RangeResponse read = response.getResponses(0).getResponseRange();
    for (int i = 0; i < 8; i++) {
      assertThat(read.getKvs(i).getValue()).isEqualTo(bytes(value + i));
    }
    assertThat(response.getResponses(1).getResponseDeleteRange().getDeleted()).isEqualTo(8);
    assertRefused(
        () -> put("large", value + "0123456789".repeat(300)),
        Code.INVALID_ARGUMENT,
        "etcdserver: request is too large");
  }
}
