package io.leasehold.raft.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.core.time.NanoClock;
import io.leasehold.net.PeerAddress;
import io.leasehold.tls.port.PeerTls;

/**
 * Connects to one member's peer port, and fails over to the member's next address when one does not
 * reach it. Any thread.
 */
public final class PeerConnection extends Channel implements AutoCloseable {
  private record Dialled(PeerAddress address, ManagedChannel channel) {}

  private final PeerAddress peer;
  private final PeerRoutes routes;
  private final ClientInterceptor identity;
  private final PeerTls tls;
  private volatile Dialled dialled;

  private final Redial redial;

  private boolean isClosed;

  /**
   * Creates a connection that opens on first use.
   *
   * @param peer the member's Raft address
   */
  public PeerConnection(
      PeerAddress peer,
      PeerRoutes routes,
      ClientInterceptor identity,
      PeerTls tls,
      NanoClock clock) {
    this.redial = new Redial(clock);
    this.peer = peer;
    this.routes = routes;
    this.identity = identity;
    this.tls = tls;
    this.dialled = dial(routes.toward(peer), identity, tls);
  }

  private static Dialled dial(PeerAddress address, ClientInterceptor identity, PeerTls tls) {
    return new Dialled(address, PeerChannel.open(address, identity, tls));
  }

  /**
   * Retries a failed connection now, skipping gRPC's backoff, at the member's next address if it
   * has one. Call periodically.
   */
  public synchronized void skipBackoff() {
    if (isClosed) {
      return;
    }
    Dialled current = dialled;
    boolean isRefused = redial.takeIfDue();
    if (isRefused || PeerChannel.hasFailed(current.channel())) {
      routes.notReached(peer, current.address());
      PeerAddress next = routes.toward(peer);
      if (isRefused || !next.equals(current.address())) {
        dialled = dial(next, identity, tls);
        current.channel().shutdownNow();
        return;
      }
    }
    PeerChannel.skipBackoff(current.channel());
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new SimpleForwardingClientCall<>(dialled.channel().newCall(method, options)) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(new RefusalListener<>(listener), headers);
      }
    };
  }

  /** Reconnects soon, because the process at this address is not the member. */
  public void refused() {
    redial.refused();
  }

  @Override
  public String authority() {
    return dialled.channel().authority();
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    dialled.channel().shutdownNow();
  }

  private final class RefusalListener<A> extends SimpleForwardingClientCallListener<A> {
    RefusalListener(ClientCall.Listener<A> listener) {
      super(listener);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
        refused();
      }
      super.onClose(status, trailers);
    }
  }
}
