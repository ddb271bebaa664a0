package io.leasehold.server.keys;

import static io.leasehold.server.fake.KeyCalls.bytes;
import static io.leasehold.server.fake.KeyCalls.deleteRequest;
import static io.leasehold.server.fake.KeyCalls.op;
import static io.leasehold.server.fake.KeyCalls.putRequest;
import static io.leasehold.server.fake.KeyCalls.rangeRequest;
import static io.leasehold.server.fake.KeyCalls.txnRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.core.key.BranchResult;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeyMessagesTest {
  private static final VersionedKeyValue KEY_VALUE =
      new VersionedKeyValue(ByteArray.utf8("k"), ByteArray.utf8("v"), 2, 5, 3, -7);

  @Test
  void everyFieldOfARangeRequestIsConverted() {
    RangeQuery query =
        KeyMessages.query(
            rangeRequest("a")
                .setRangeEnd(bytes("b"))
                .setLimit(3)
                .setRevision(4)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .setSortTarget(RangeRequest.SortTarget.VALUE)
                .setKeysOnly(true)
                .setCountOnly(true)
                .setMinModRevision(5)
                .setMaxModRevision(6)
                .setMinCreateRevision(7)
                .setMaxCreateRevision(8)
                .build());
    assertThat(query)
        .isEqualTo(
            new RangeQuery(
                new KeyBounds(ByteArray.utf8("a"), ByteArray.utf8("b")),
                4,
                3,
                RangeQuery.SortTarget.VALUE,
                RangeQuery.SortOrder.DESCEND,
                5,
                6,
                7,
                8,
                true,
                true));
  }

  @Test
  void everyFieldOfATransactionIsConverted() {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes("c"))
                    .setRangeEnd(bytes("d"))
                    .setTarget(Compare.CompareTarget.LEASE)
                    .setResult(Compare.CompareResult.NOT_EQUAL)
                    .setLease(9))
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes("c"))
                    .setTarget(Compare.CompareTarget.VALUE)
                    .setResult(Compare.CompareResult.GREATER)
                    .setValue(bytes("x")))
            .addSuccess(op(putRequest("k", "v").setLease(-3).setPrevKv(true).setIgnoreLease(true)))
            .addFailure(
                op(txnRequest(op(deleteRequest("\0").setRangeEnd(bytes("\0")).setPrevKv(true)))))
            .build();
    assertThat(KeyMessages.txn(request))
        .isEqualTo(
            new Transaction(
                List.of(
                    new Comparison(
                        new KeyBounds(ByteArray.utf8("c"), ByteArray.utf8("d")),
                        Comparison.Target.LEASE,
                        Comparison.Relation.NOT_EQUAL,
                        9,
                        ByteArray.EMPTY),
                    new Comparison(
                        KeyBounds.single(ByteArray.utf8("c")),
                        Comparison.Target.VALUE,
                        Comparison.Relation.GREATER,
                        0,
                        ByteArray.utf8("x"))),
                List.of(
                    new TxnOp.Put(ByteArray.utf8("k"), ByteArray.utf8("v"), -3, false, true, true)),
                List.of(
                    new TxnOp.Nested(
                        Transaction.of(
                            new TxnOp.DeleteRange(
                                new KeyBounds(ByteArray.utf8("\0"), null), true))))));
  }

  @Test
  void compareOperandForAnotherTargetIsZero() {
    TxnRequest request =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(bytes("c"))
                    .setTarget(Compare.CompareTarget.MOD)
                    .setVersion(5))
            .build();
    assertThat(KeyMessages.txn(request).comparisons().get(0).number()).isZero();
  }

  @Test
  void valuesAreNotCopiedOnTheWayOut() {
    byte[] array = {1, 2, 3};
    ByteString field = KeyMessages.field(ByteArray.wrap(array));
    array[0] = 9;
    assertThat(field.byteAt(0)).isEqualTo((byte) 9);
  }

  @Test
  void everyFieldOfAKeyValueIsConverted() {
    assertThat(KeyValueMessage.of(KEY_VALUE))
        .isEqualTo(
            io.leasehold.api.mvccpb.KeyValue.newBuilder()
                .setKey(bytes("k"))
                .setValue(bytes("v"))
                .setCreateRevision(2)
                .setModRevision(5)
                .setVersion(3)
                .setLease(-7)
                .build());
  }

  @Test
  void responsesInATransactionCarryTheRevisionAtTheirStep() {
    TxnOpResult.Range range = new TxnOpResult.Range(List.of(KEY_VALUE), 1, false);
    TxnResponse response =
        KeyMessages.txnResponse(
            new BranchResult(
                true,
                List.of(
                    range,
                    new TxnOpResult.DeleteRange(0, List.of()),
                    new TxnOpResult.Nested(
                        new BranchResult(false, List.of(range, new TxnOpResult.Put(KEY_VALUE)))),
                    range)),
            ResponseHeader.newBuilder().setMemberId(3).setRevision(8).build());
    assertThat(response.getSucceeded()).isTrue();
    assertThat(response.getHeader().getRevision()).isEqualTo(8);
    assertThat(response.getResponses(0).getResponseRange().getHeader())
        .isEqualTo(ResponseHeader.newBuilder().setRevision(7).build());
    assertThat(response.getResponses(1).getResponseDeleteRange().getHeader().getRevision())
        .isEqualTo(7);
    TxnResponse nested = response.getResponses(2).getResponseTxn();
    assertThat(nested.hasHeader()).isTrue();
    assertThat(nested.getHeader()).as("as in etcd").isEqualTo(ResponseHeader.getDefaultInstance());
    assertThat(nested.getSucceeded()).isFalse();
    assertThat(nested.getResponses(0).getResponseRange().getHeader().getRevision()).isEqualTo(7);
    assertThat(nested.getResponses(1).getResponsePut().getHeader().getRevision()).isEqualTo(8);
    assertThat(nested.getResponses(1).getResponsePut().getPrevKv())
        .isEqualTo(KeyValueMessage.of(KEY_VALUE));
    assertThat(response.getResponses(3).getResponseRange().getHeader().getRevision()).isEqualTo(8);
  }

  @Test
  void responsesInAnUnchangingTransactionCarryItsRevision() {
    TxnResponse response =
        KeyMessages.txnResponse(
            new BranchResult(false, List.of(new TxnOpResult.Range(List.of(), 0, false))),
            ResponseHeader.newBuilder().setRevision(8).build());
    assertThat(response.getResponses(0).getResponseRange().getHeader().getRevision()).isEqualTo(8);
  }

  @Test
  void aTransactionIsSerializableWhenAllItsRangesAre() {
    RequestOp stale = op(rangeRequest("a").setSerializable(true));
    RequestOp fresh = op(rangeRequest("a"));
    TxnRequest.Builder txn = txnRequest(stale);
    assertThat(KeyMessages.isSerializable(txn.build())).isTrue();
    assertThat(KeyMessages.isSerializable(txn.clone().addFailure(fresh).build())).isFalse();
    assertThat(KeyMessages.isSerializable(txn.clone().addFailure(op(txnRequest(fresh))).build()))
        .isFalse();
  }
}
