package io.leasehold.server.fake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Calls the lease service, and checks refusals. */
public final class LeaseCalls {
  private LeaseCalls() {}

  public static LeaseGrantResponse grant(LeaseGrpc.LeaseBlockingStub stub, long leaseId, long ttl) {
    return stub.leaseGrant(LeaseGrantRequest.newBuilder().setID(leaseId).setTTL(ttl).build());
  }

  public static LeaseGrantResponse grant(Channel channel, long leaseId, long ttl) {
    return grant(LeaseGrpc.newBlockingStub(channel), leaseId, ttl);
  }

  public static void revoke(LeaseGrpc.LeaseBlockingStub stub, long leaseId) {
    assertThat(stub.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(leaseId).build()).hasHeader())
        .isTrue();
  }

  public static LeaseTimeToLiveResponse timeToLive(LeaseGrpc.LeaseBlockingStub stub, long leaseId) {
    return stub.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(leaseId).build());
  }

  public static void assertRefused(ThrowingCallable call, Code code, String text) {
    StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, call);
    assertThat(refused).isNotNull();
    Status status = refused.getStatus();
    assertThat(status.getCode()).isEqualTo(code);
    assertThat(status.getDescription()).isEqualTo(text);
  }
}
