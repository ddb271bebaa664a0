package io.leasehold.cluster;

import static io.leasehold.cluster.Keys.bytes;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.api.v3lockpb.LockRequest;
import io.leasehold.api.v3lockpb.LockResponse;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Creates the leases, locks and keys that the console's tests expect to see. Immutable. */
record ConsoleClient(Channel channel) {
  static final long ANSWER_SECONDS_MAX = 30;
  private static final long TTL_SECONDS = 600;

  /** Returns a client that also sends a header. */
  ConsoleClient with(String header, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
    return new ConsoleClient(
        ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers)));
  }

  ConsoleClient named(String process) {
    return with("leasehold-name", process);
  }

  <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    CallOptions options =
        CallOptions.DEFAULT
            .withWaitForReady()
            .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    return ClientCalls.blockingUnaryCall(channel, method, options, request);
  }

  /** Grants a lease that outlives the test. */
  long grant() {
    return grant(TTL_SECONDS);
  }

  long grant(long ttlSeconds) {
    return call(
            LeaseGrpc.getLeaseGrantMethod(),
            LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build())
        .getID();
  }

  void renew(long lease) {
    call(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  void put(String key, String value, long lease) {
    call(
        KVGrpc.getPutMethod(),
        PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).setLease(lease).build());
  }

  void delete(String key) {
    call(KVGrpc.getDeleteRangeMethod(), DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
  }

  /** Joins the queue of a lock as etcd's recipe does, and returns the key. */
  String enqueue(String lock, long lease) {
    String key = lock + "/" + Long.toHexString(lease);
    put(key, "", lease);
    return key;
  }

  /** As {@link #enqueue(String, long)}, with a new lease. */
  String enqueue(String lock) {
    return enqueue(lock, grant());
  }

  /** Asks etcd's lock service for a lock, with a new lease. */
  Future<LockResponse> lock(String lock) {
    return LockGrpc.newFutureStub(channel)
        .lock(LockRequest.newBuilder().setName(bytes(lock)).setLease(grant()).build());
  }
}
