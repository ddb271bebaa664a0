package io.leasehold.server.fake;

import io.grpc.Channel;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;

/** Drives the client side of one keep-alive stream. */
public final class KeepAliveClient
    extends ClientStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {

  private KeepAliveClient(LeaseGrpc.LeaseStub stub, boolean isReading) {
    super(isReading);
    stub.leaseKeepAlive(this);
  }

  public static KeepAliveClient open(Channel channel) {
    return open(LeaseGrpc.newStub(channel));
  }

  public static KeepAliveClient open(LeaseGrpc.LeaseStub stub) {
    return new KeepAliveClient(stub, true);
  }

  /** Opens a stream whose responses are not read before {@link #read}. */
  public static KeepAliveClient openUnread(LeaseGrpc.LeaseStub stub) {
    return new KeepAliveClient(stub, false);
  }

  public void send(long leaseId) {
    write(LeaseKeepAliveRequest.newBuilder().setID(leaseId).build());
  }

  /** Renews a lease, and returns the TTL of the next response. */
  public long renew(long leaseId) {
    send(leaseId);
    return next().getTTL();
  }
}
