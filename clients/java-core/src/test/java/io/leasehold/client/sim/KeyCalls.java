package io.leasehold.client.sim;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.ResponseOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.core.key.BranchResult;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.Comparison;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.key.TxnOp;
import io.leasehold.core.key.TxnOpResult;
import io.leasehold.core.key.VersionedKeyValue;

/** Translates the fields that the client uses between the wire and lease-core. */
final class KeyCalls {
  private KeyCalls() {}

  static ByteArray bytes(ByteString field) {
    return ByteArray.wrap(field.toByteArray());
  }

  static ByteString field(ByteArray bytes) {
    return ByteString.copyFrom(bytes.array());
  }

  static KeyBounds bounds(ByteString key, ByteString end) {
    return KeyBounds.of(bytes(key), bytes(end));
  }

  static Transaction transaction(TxnRequest txn) {
    return new Transaction(
        txn.getCompareList().stream().map(KeyCalls::comparison).toList(),
        txn.getSuccessList().stream().map(KeyCalls::operation).toList(),
        txn.getFailureList().stream().map(KeyCalls::operation).toList());
  }

  private static Comparison comparison(Compare one) {
    return new Comparison(
        bounds(one.getKey(), one.getRangeEnd()),
        Comparison.Target.valueOf(one.getTarget().name()),
        Comparison.Relation.valueOf(one.getResult().name()),
        one.getCreateRevision() + one.getModRevision() + one.getVersion() + one.getLease(),
        bytes(one.getValue()));
  }

  private static TxnOp operation(RequestOp op) {
    var delete = op.getRequestDeleteRange();
    return switch (op.getRequestCase()) {
      case REQUEST_RANGE -> range(op.getRequestRange());
      case REQUEST_PUT -> put(op.getRequestPut());
      default -> new TxnOp.DeleteRange(bounds(delete.getKey(), delete.getRangeEnd()), false);
    };
  }

  static TxnOp put(PutRequest put) {
    return new TxnOp.Put(
        bytes(put.getKey()), bytes(put.getValue()), put.getLease(), false, false, put.getPrevKv());
  }

  static TxnOp range(RangeRequest read) {
    return new TxnOp.Range(
        new RangeQuery(
            bounds(read.getKey(), read.getRangeEnd()),
            read.getRevision(),
            read.getLimit(),
            RangeQuery.SortTarget.valueOf(read.getSortTarget().name()),
            RangeQuery.SortOrder.valueOf(read.getSortOrder().name()),
            0,
            0,
            0,
            read.getMaxCreateRevision(),
            false,
            false));
  }

  static TxnResponse.Builder response(BranchResult result) {
    TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(result.succeeded());
    for (TxnOpResult one : result.results()) {
      ResponseOp.Builder op = response.addResponsesBuilder();
      if (one instanceof TxnOpResult.Range range) {
        op.getResponseRangeBuilder()
            .setCount(range.count())
            .addAllKvs(range.keyValues().stream().map(KeyCalls::message).toList());
      } else if (one instanceof TxnOpResult.Put put && put.previous() != null) {
        op.getResponsePutBuilder().setPrevKv(message(put.previous()));
      }
    }
    return response;
  }

  static KeyValue message(VersionedKeyValue one) {
    return KeyValue.newBuilder()
        .setKey(field(one.key()))
        .setValue(field(one.value()))
        .setCreateRevision(one.createRevision())
        .setModRevision(one.modRevision())
        .setVersion(one.version())
        .setLease(one.leaseId())
        .build();
  }
}
