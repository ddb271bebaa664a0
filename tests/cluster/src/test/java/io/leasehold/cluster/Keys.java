package io.leasehold.cluster;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.harness.MemberProcess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds requests of the KV service, and reads and writes keys through one member. */
final class Keys {

  private Keys() {}

  static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  static PutRequest.Builder putRequest(String key) {
    return PutRequest.newBuilder().setKey(bytes(key));
  }

  static PutRequest.Builder putRequest(String key, String value) {
    return putRequest(key).setValue(bytes(value));
  }

  static RangeRequest.Builder rangeRequest(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key));
  }

  static DeleteRangeRequest.Builder deleteRequest(String key) {
    return DeleteRangeRequest.newBuilder().setKey(bytes(key));
  }

  static RequestOp op(PutRequest.Builder put) {
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  static RequestOp op(RangeRequest.Builder range) {
    return RequestOp.newBuilder().setRequestRange(range).build();
  }

  static RequestOp op(DeleteRangeRequest.Builder delete) {
    return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
  }

  static RequestOp op(TxnRequest.Builder nested) {
    return RequestOp.newBuilder().setRequestTxn(nested).build();
  }

  /** Returns a transaction with these operations in its success branch. */
  static TxnRequest.Builder txnRequest(RequestOp... operations) {
    return TxnRequest.newBuilder().addAllSuccess(List.of(operations));
  }

  /** Returns the end of the range of all keys that begin with the prefix. */
  static ByteString endOf(String prefix) {
    ByteString bytes = bytes(prefix);
    int last = bytes.size() - 1;
    return bytes
        .substring(0, last)
        .concat(ByteString.copyFrom(new byte[] {(byte) (bytes.byteAt(last) + 1)}));
  }

  /** Writes a key and returns the revision. */
  static long put(MemberProcess member, String key, String value) {
    return put(member, key, value, 0);
  }

  static long put(MemberProcess member, String key, String value, long leaseId) {
    return member
        .keys()
        .put(putRequest(key, value).setLease(leaseId).build())
        .getHeader()
        .getRevision();
  }

  /** Deletes a key and returns the revision. */
  static long delete(MemberProcess member, String key) {
    return member.keys().deleteRange(deleteRequest(key).build()).getHeader().getRevision();
  }

  /** Returns a key as it is, or null when there is none. */
  static @Nullable KeyValue get(MemberProcess member, String key) {
    return get(member, key, 0);
  }

  /** Returns a key as it was at a revision, or null when there was none. */
  static @Nullable KeyValue get(MemberProcess member, String key, long revision) {
    List<KeyValue> found =
        member.keys().range(rangeRequest(key).setRevision(revision).build()).getKvsList();
    return found.isEmpty() ? null : found.get(0);
  }

  /** Returns the keys that begin with the prefix. */
  static List<KeyValue> withPrefix(MemberProcess member, String prefix) {
    return member
        .keys()
        .range(rangeRequest(prefix).setRangeEnd(endOf(prefix)).build())
        .getKvsList();
  }

  /** Returns the newest revision that the cluster has. */
  static long revision(MemberProcess member) {
    return member.keys().range(rangeRequest("no such key").build()).getHeader().getRevision();
  }
}
