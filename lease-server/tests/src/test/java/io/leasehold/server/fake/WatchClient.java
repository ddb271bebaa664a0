package io.leasehold.server.fake;

import static io.leasehold.server.fake.KeyCalls.bytes;

import io.grpc.Channel;
import io.leasehold.api.etcdserverpb.WatchCancelRequest;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchProgressRequest;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;

/** Drives the client side of one watch stream. */
public final class WatchClient extends ClientStream<WatchRequest, WatchResponse> {

  private WatchClient(WatchGrpc.WatchStub stub, boolean isReading) {
    super(isReading);
    stub.watch(this);
  }

  public static WatchClient open(Channel channel) {
    return new WatchClient(WatchGrpc.newStub(channel), true);
  }

  /** Opens a stream whose responses are not read before {@link #read}. */
  public static WatchClient openUnread(Channel channel) {
    return new WatchClient(WatchGrpc.newStub(channel), false);
  }

  public static WatchClient openRequiringLeader(Channel channel) {
    return new WatchClient(requiringLeader(WatchGrpc.newStub(channel)), true);
  }

  /** Returns a request for a key from a revision on, 0 for now. */
  public static WatchCreateRequest.Builder key(String key, long startRevision) {
    return WatchCreateRequest.newBuilder().setKey(bytes(key)).setStartRevision(startRevision);
  }

  /** Returns a request for a prefix that ends in a slash. */
  public static WatchCreateRequest.Builder folder(String prefix, long startRevision) {
    return key(prefix, startRevision).setRangeEnd(Users.end(prefix));
  }

  public void create(WatchCreateRequest.Builder request) {
    write(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  /** Creates a watcher and returns the answer. */
  public WatchResponse created(WatchCreateRequest.Builder request) {
    create(request);
    return next();
  }

  public void cancel(long watchId) {
    write(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(watchId))
            .build());
  }

  public void requestProgress() {
    write(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /** Sends a request that asks for nothing. */
  public void sendNothing() {
    write(WatchRequest.getDefaultInstance());
  }
}
