package io.leasehold.jepsen.cluster;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.Member;
import io.leasehold.api.etcdserverpb.MemberAddRequest;
import io.leasehold.api.etcdserverpb.MemberAddResponse;
import io.leasehold.api.etcdserverpb.MemberListRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveRequest;
import io.leasehold.api.etcdserverpb.MemberRemoveResponse;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.ReplaceRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the harness to a member, separately from the workload's clients. */
final class ControlChannel implements AutoCloseable {
  private static final long STATUS_MILLIS_MAX = 1000;
  private static final long TRANSFER_SECONDS_MAX = 10;
  private static final long MEMBERSHIP_SECONDS_MAX = 10;

  private final ManagedChannel channel;

  /**
   * @param tls null for plain text
   */
  ControlChannel(HostPort endpoint, @Nullable SslContext tls) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port()).disableRetry();
    channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build();
  }

  Channel channel() {
    return awake();
  }

  StatusResponse status() {
    return MaintenanceGrpc.newBlockingStub(awake())
        .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  int hash() {
    return MaintenanceGrpc.newBlockingStub(awake())
        .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .hash(HashRequest.getDefaultInstance())
        .getHash();
  }

  ListenableFuture<StatusResponse> askStatus() {
    return MaintenanceGrpc.newFutureStub(awake())
        .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .status(StatusRequest.getDefaultInstance());
  }

  void moveLeader(long targetId) {
    MaintenanceGrpc.newBlockingStub(awake())
        .withDeadlineAfter(TRANSFER_SECONDS_MAX, TimeUnit.SECONDS)
        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(targetId).build());
  }

  List<Member> members() {
    return ClusterGrpc.newBlockingStub(awake())
        .withDeadlineAfter(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  void addMember(String peerUrl) {
    MemberAddResponse unused =
        ClusterGrpc.newBlockingStub(awake())
            .withDeadlineAfter(MEMBERSHIP_SECONDS_MAX, TimeUnit.SECONDS)
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build());
  }

  void removeMember(long memberId) {
    MemberRemoveResponse unused =
        ClusterGrpc.newBlockingStub(awake())
            .withDeadlineAfter(MEMBERSHIP_SECONDS_MAX, TimeUnit.SECONDS)
            .memberRemove(MemberRemoveRequest.newBuilder().setID(memberId).build());
  }

  boolean replaceMember(long memberId, String peerUrl) {
    return MembersGrpc.newBlockingStub(awake())
        .withDeadlineAfter(MEMBERSHIP_SECONDS_MAX, TimeUnit.SECONDS)
        .replace(ReplaceRequest.newBuilder().setMemberId(memberId).setPeerUrl(peerUrl).build())
        .getComplete();
  }

  /** Do not wait out the reconnect backoff, which grows to minutes, for a member that was down. */
  private ManagedChannel awake() {
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff();
    }
    return channel;
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
