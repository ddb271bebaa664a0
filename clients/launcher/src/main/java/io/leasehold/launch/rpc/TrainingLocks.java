package io.leasehold.launch.rpc;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.leasehold.api.etcdserverpb.Compare;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.UnlockRequest;
import io.leasehold.launch.LaunchException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Takes a lock for the training with etcd's Lock, with etcd's recipe, and with the stream of {@code
 * leasehold.v1.Locks}. Confined to one thread.
 */
final class TrainingLocks implements AutoCloseable {
  private static final long OWN_LEASE_TTL_SECONDS = 60;
  private static final long ANSWER_SECONDS_MAX = 60;

  private final MemberClient member;
  private final ByteString name;
  private final BlockingQueue<LockResponse> responses = new LinkedBlockingQueue<>();
  private final ClientCall<LockRequests, LockResponses> exchange;
  private long lastNumber;

  TrainingLocks(MemberClient member, ByteString name) throws InterruptedException {
    this.member = member;
    this.name = name;
    exchange =
        member
            .client()
            .open(
                member.endpoint(),
                LocksGrpc.getExchangeMethod(),
                new ClientCall.Listener<>() {
                  @Override
                  public void onMessage(LockResponses message) {
                    responses.addAll(message.getResponsesList());
                  }
                });
    exchange.request(Integer.MAX_VALUE);
  }

  void takeEachWay(long leaseId) throws InterruptedException {
    LockRequest request = LockRequest.newBuilder().setName(name).setLease(leaseId).build();
    ByteString key = member.call(LockGrpc.getLockMethod(), request).getKey();
    member.call(LockGrpc.getUnlockMethod(), UnlockRequest.newBuilder().setKey(key).build());
    queueByRecipe(key, leaseId);
    acquireAndRelease(AcquireRequest.newBuilder().setLease(leaseId));
    acquireAndRelease(
        AcquireRequest.newBuilder()
            .setLease(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE))
            .setTtl(OWN_LEASE_TTL_SECONDS));
  }

  /** Enters the queue, looks for the key before its own as a waiter does, and leaves. */
  private void queueByRecipe(ByteString key, long leaseId) {
    RangeRequest.Builder first =
        RangeRequest.newBuilder()
            .setKey(name.concat(ByteString.copyFromUtf8("/")))
            .setRangeEnd(name.concat(ByteString.copyFromUtf8("0")))
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setLimit(1);
    TxnRequest enter =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(0))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key).setLease(leaseId)))
            .addSuccess(RequestOp.newBuilder().setRequestRange(first))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .addFailure(RequestOp.newBuilder().setRequestRange(first))
            .build();
    long token = member.call(KVGrpc.getTxnMethod(), enter).getHeader().getRevision();
    member.call(
        KVGrpc.getRangeMethod(),
        first.setSortOrder(RangeRequest.SortOrder.DESCEND).setMaxCreateRevision(token - 1).build());
    member.call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(key).build());
  }

  private void acquireAndRelease(AcquireRequest.Builder acquire) throws InterruptedException {
    LockRequests.Builder acquiring = LockRequests.newBuilder();
    long attempt = ++lastNumber;
    acquiring
        .addRequestsBuilder()
        .setId(attempt)
        .setAcquire(acquire.setName(name).setWaitMillis(-1).setAttempt(attempt));
    LockStatus held = send(acquiring, LockStatus.State.HELD);
    LockRequests.Builder releasing = LockRequests.newBuilder();
    releasing
        .addRequestsBuilder()
        .setId(++lastNumber)
        .setRelease(
            ReleaseRequest.newBuilder()
                .setKey(held.getKey())
                .setToken(held.getToken())
                .setAttempt(attempt));
    send(releasing, LockStatus.State.RELEASED);
  }

  private LockStatus send(LockRequests.Builder requests, LockStatus.State awaited)
      throws InterruptedException {
    exchange.sendMessage(requests.build());
    LockResponse response;
    do {
      response = responses.poll(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    } while (response != null && response.getStatus().getState() == LockStatus.State.QUEUED);
    if (response == null || response.getStatus().getState() != awaited) {
      throw new LaunchException(
          "a lock is not "
              + awaited
              + ": "
              + (response == null
                  ? "no answer"
                  : response.getStatus().getState() + " " + response.getError()));
    }
    return response.getStatus();
  }

  @Override
  public void close() {
    exchange.cancel("finished", null);
  }
}
