package io.leasehold.bench.etcd;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;

/**
 * Builds compare-and-swap transactions that put a key if its mod revision is unchanged, and
 * otherwise read it. Kubernetes changes all of its objects like this. Used by one thread.
 */
final class GuardedPuts {
  private final ByteString prefix;
  private final ByteString value;

  /** The mod revision of each key, 0 if it is not known to exist. */
  private final long[] revisions;

  /**
   * @param prefix of keys that no other client writes
   */
  GuardedPuts(ByteString prefix, int keys, ByteString value) {
    this.prefix = prefix;
    this.value = value;
    this.revisions = new long[keys];
  }

  int keys() {
    return revisions.length;
  }

  ByteString key(int number) {
    return prefix.concat(ByteString.copyFromUtf8(Integer.toString(number)));
  }

  byte[] request(int number) {
    ByteString key = key(number);
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setResult(Compare.CompareResult.EQUAL)
                .setTarget(Compare.CompareTarget.MOD)
                .setKey(key)
                .setModRevision(revisions[number]))
        .addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build()
        .toByteArray();
  }

  /** Learns the key's revision from a response; returns whether the key was written. */
  boolean isWritten(int number, byte[] answer) {
    TxnResponse response = EtcdMethods.parse(TxnResponse.parser(), answer);
    if (response.getSucceeded()) {
      revisions[number] = response.getHeader().getRevision();
      return true;
    }
    RangeResponse found = response.getResponses(0).getResponseRange();
    revisions[number] = found.getKvsCount() == 0 ? 0 : found.getKvs(0).getModRevision();
    return false;
  }
}
