package io.leasehold.server.fake;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import java.util.List;

/** Builds requests of the KV service, and writes keys. */
public final class KeyCalls {
  private KeyCalls() {}

  public static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  public static PutRequest.Builder putRequest(String key) {
    return PutRequest.newBuilder().setKey(bytes(key));
  }

  public static PutRequest.Builder putRequest(String key, String value) {
    return putRequest(key).setValue(bytes(value));
  }

  public static RangeRequest.Builder rangeRequest(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  public static DeleteRangeRequest.Builder deleteRequest(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key));
  }

  public static RequestOp op(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  public static RequestOp op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  public static RequestOp op(DeleteRangeRequest.Builder delete) {
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  public static RequestOp op(TxnRequest.Builder nested) {
    return RequestOp.newBuilder().setRequestTxn(nested).build();
  }

  /** Returns a transaction with these operations in its success branch. */
  public static TxnRequest.Builder txnRequest(RequestOp... operations) {
    return TxnRequest.newBuilder().addAllSuccess(List.of(operations));
  }

  /** Writes a key without a value, and returns the revision. */
  public static long put(Channel channel, String key) {
    return put(channel, key, 0);
  }

  /** As {@link #put(Channel, String)}, and attaches the key to a lease. */
  public static long put(Channel channel, String key, long leaseId) {
    return KVGrpc.newBlockingStub(channel)
        .put(putRequest(key).setLease(leaseId).build())
        .getHeader()
        .getRevision();
  }
}
