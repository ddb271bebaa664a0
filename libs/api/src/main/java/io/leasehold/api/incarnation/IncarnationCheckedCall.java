package io.leasehold.api.incarnation;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.RenewBatchResponse;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Fails a call with UNAVAILABLE instead of delivering a response from another incarnation than the
 * client's.
 *
 * <p>A member of Leasehold refuses a request for another incarnation before it has any effect. With
 * other servers only the cluster ID of the response shows the difference.
 */
public final class IncarnationCheckedCall<Q, A> extends SimpleForwardingClientCall<Q, A> {
  private final IncarnationPin pin;
  private final Consumer<ClusterIncarnation> onForeign;

  /** {@code onForeign} receives the other incarnation on gRPC's thread, and must not block. */
  public IncarnationCheckedCall(
      ClientCall<Q, A> call, IncarnationPin pin, Consumer<ClusterIncarnation> onForeign) {
    super(call);
    this.pin = pin;
    this.onForeign = onForeign;
  }

  @Override
  public void start(Listener<A> listener, Metadata headers) {
    super.start(new Responses(listener), headers);
  }

  private final class Responses extends SimpleForwardingClientCallListener<A> {
    private Optional<ClusterIncarnation> seen = Optional.empty();
    private boolean isRejected;

    Responses(Listener<A> listener) {
      super(listener);
    }

    @Override
    public void onHeaders(Metadata headers) {
      seen = IncarnationHeaders.incarnation(headers);
      super.onHeaders(headers);
    }

    @Override
    public void onMessage(A message) {
      if (seen.isEmpty()) {
        seen = Optional.of(new ClusterIncarnation(header(message).getClusterId(), 0));
      }
      if (!isRejected && pin.accept(seen.get())) {
        super.onMessage(message);
      } else {
        isRejected = true;
        cancel("another incarnation", null);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      Optional<ClusterIncarnation> incarnation =
          seen.or(() -> IncarnationHeaders.incarnation(trailers));
      boolean isForeign =
          isRejected || (!status.isOk() && incarnation.filter(pin::isForeign).isPresent());
      if (isForeign) {
        onForeign.accept(incarnation.orElseThrow());
      }
      super.onClose(
          isForeign && !IncarnationHeaders.isRefusal(status)
              ? Status.UNAVAILABLE.withDescription(
                  "the response came from another incarnation: " + incarnation.orElseThrow())
              : status,
          trailers);
    }
  }

  /** Avoids protobuf's reflection, whose descriptors would slow down the start of a client. */
  private static ResponseHeader header(Object message) {
    if (message instanceof RangeResponse response) {
      return response.getHeader();
    } else if (message instanceof TxnResponse response) {
      return response.getHeader();
    } else if (message instanceof PutResponse response) {
      return response.getHeader();
    } else if (message instanceof DeleteRangeResponse response) {
      return response.getHeader();
    } else if (message instanceof WatchResponse response) {
      return response.getHeader();
    } else if (message instanceof LeaseGrantResponse response) {
      return response.getHeader();
    } else if (message instanceof LeaseRevokeResponse response) {
      return response.getHeader();
    } else if (message instanceof LeaseKeepAliveResponse response) {
      return response.getHeader();
    } else if (message instanceof LeaseTimeToLiveResponse response) {
      return response.getHeader();
    } else if (message instanceof LeaseLeasesResponse response) {
      return response.getHeader();
    } else if (message instanceof RenewBatchResponse response) {
      return response.getHeader();
    } else if (message instanceof MemberListResponse response) {
      return response.getHeader();
    } else if (message instanceof StatusResponse response) {
      return response.getHeader();
    } else if (message instanceof AlarmResponse response) {
      return response.getHeader();
    }
    return ResponseHeader.getDefaultInstance();
  }
}
