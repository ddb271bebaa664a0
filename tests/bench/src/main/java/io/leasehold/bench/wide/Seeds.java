package io.leasehold.bench.wide;

import com.google.common.collect.Lists;
import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.harness.BulkGrants;
import java.util.List;
import java.util.function.IntFunction;

/** Writes an input's keys and locks to the member, and removes them. The drivers know the names. */
final class Seeds {
  static final String KEY = "wide-key";
  static final String PREFIX = "services/wide/";
  static final String LOCK = "wide-lock";

  /** No other lock's name contains this one. */
  static final String ONE_LOCK = LOCK + "-0";

  private static final int BATCH = 128;
  private static final int LOCK_TTL_SECONDS = 3600;
  private static final int SAVED_VALUE_BYTES = 256;
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final BenchMember member;
  private List<Long> leases = List.of();

  Seeds(BenchMember member) {
    this.member = member;
  }

  /** Replaces all keys, with their history, by those of an input. */
  void write(Input input, int size) {
    clear();
    switch (input) {
      case VALUE, GETS -> putAll(1, i -> put(KEY, input == Input.VALUE ? size : 1));
      case KEYS -> putAll(size, i -> put(PREFIX + i, Input.VALUE.small()));
      case SAVED_KEYS -> putAll(size, i -> put(PREFIX + i, SAVED_VALUE_BYTES));
      case LISTED_LOCKS -> {
        leases = BulkGrants.many(List.of(member), size, LOCK_TTL_SECONDS, BATCH);
        putAll(size, i -> lock(LOCK + "-" + i, leases.get(i)));
      }
      default -> {
        // The driver makes this input.
      }
    }
  }

  private static PutRequest.Builder put(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8("v".repeat(valueBytes)));
  }

  private static PutRequest.Builder lock(String name, long leaseId) {
    return put(name + "/" + Long.toHexString(leaseId), 0).setLease(leaseId);
  }

  private void putAll(int count, IntFunction<PutRequest.Builder> put) {
    for (int first = 0; first < count; first += BATCH) {
      TxnRequest.Builder batch = TxnRequest.newBuilder();
      for (int i = first; i < Math.min(count, first + BATCH); i++) {
        batch.addSuccess(RequestOp.newBuilder().setRequestPut(put.apply(i)));
      }
      var unused = member.keys().txn(batch.build());
    }
  }

  private void clear() {
    LeaseGrpc.LeaseFutureStub stub = LeaseGrpc.newFutureStub(member.channel());
    for (List<Long> batch : Lists.partition(leases, BATCH)) {
      batch.stream()
          .map(id -> stub.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()))
          .toList()
          .forEach(Futures::getUnchecked);
    }
    leases = List.of();
    // Without a change, there would be no new revision to compact.
    putAll(1, i -> put(KEY, 0));
    DeleteRangeRequest all =
        DeleteRangeRequest.newBuilder().setKey(FIRST_KEY).setRangeEnd(FIRST_KEY).build();
    member.compact(member.keys().deleteRange(all).getHeader().getRevision());
  }
}
