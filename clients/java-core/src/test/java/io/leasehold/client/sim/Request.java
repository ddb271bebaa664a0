package io.leasehold.client.sim;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;

/** Represents one request on its way to a member, with what a test may do to it. */
public record Request(
    SimulatedCall<?, ?> call, Message message, SimulatedMember member, long incarnation) {
  /** Lists the kinds of requests. Acquires and releases are commits. */
  public enum Kind {
    GRANT,
    REVOKE,
    READ,
    COMMIT,
    RENEW,
    /** A watch, or the request to follow a lock. */
    WATCH
  }

  public Kind kind() {
    return switch (message.getDescriptorForType().getName()) {
      case "LeaseGrantRequest" -> Kind.GRANT;
      case "LeaseRevokeRequest" -> Kind.REVOKE;
      case "RangeRequest", "LeaseTimeToLiveRequest" -> Kind.READ;
      case "RenewBatchRequest", "LeaseKeepAliveRequest" -> Kind.RENEW;
      case "WatchRequest" -> Kind.WATCH;
      default -> message instanceof LockRequest lock && lock.hasFollow() ? Kind.WATCH : Kind.COMMIT;
    };
  }

  public void serve() {
    // A member refuses a request of another incarnation.
    if (incarnation != member.incarnation.get()) {
      fail(Status.UNAVAILABLE);
      return;
    }
    try {
      member.serve(message, call);
    } catch (StatusRuntimeException e) {
      fail(e.getStatus());
    }
  }

  /** Lets the request take effect without a response, as a copy on a broken connection does. */
  public void serveUnheard() {
    new Request(SimulatedCall.closed(), message, member, incarnation).serve();
  }

  /** Refuses the request as a member does that enforces a limit. */
  public void refuse() {
    String reason = "leasehold: a limit is reached";
    if (message instanceof WatchRequest) {
      call.send(
          WatchResponse.newBuilder()
              .setCreated(true)
              .setCanceled(true)
              .setCancelReason(reason)
              .build());
    } else {
      fail(Status.RESOURCE_EXHAUSTED.withDescription(reason));
    }
  }

  public void fail(Status why) {
    if (message instanceof LockRequest lock) {
      call.send(
          LockResponses.newBuilder()
              .addResponses(
                  LockResponse.newBuilder()
                      .setId(lock.getId())
                      .setErrorCode(why.getCode().value())
                      .setError(String.valueOf(why.getDescription())))
              .build());
    } else {
      call.end(why);
    }
  }
}
