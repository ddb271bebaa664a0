package io.leasehold.server.call;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.leasehold.api.incarnation.ClusterIncarnation;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.api.incarnation.IncarnationReport;
import io.leasehold.core.state.Incarnation;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;

/**
 * Refuses calls that expect another incarnation than this member's, and names the incarnation in
 * the responses to the others. Ignores calls without {@link IncarnationHeaders#INCARNATION}. Any
 * thread.
 *
 * <p>One check at the start of a call is enough: an incarnation ID never changes within a process.
 */
public final class IncarnationInterceptor implements ServerInterceptor {
  private final long clusterId;
  private final ReplicatedLog log;
  private final ReplicatedState state;

  public IncarnationInterceptor(long clusterId, ReplicatedLog log, ReplicatedState state) {
    this.clusterId = clusterId;
    this.log = log;
    this.state = state;
  }

  /**
   * Returns the value of {@link IncarnationHeaders#INCARNATION} that names this member's
   * incarnation now.
   */
  public String header() {
    return new ClusterIncarnation(clusterId, state.incarnation().id()).header();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    String expected = metadata.get(IncarnationHeaders.INCARNATION);
    if (expected == null) {
      return next.startCall(call, metadata);
    }
    Incarnation incarnation = state.incarnation();
    ClusterIncarnation own = new ClusterIncarnation(clusterId, incarnation.id());
    if (isServed(expected, own)) {
      return next.startCall(new DescribedCall<>(call), metadata);
    }
    boolean hasLeader = log.leadership().leader() != null;
    call.close(
        IncarnationHeaders.refusal(own),
        new IncarnationReport(own, incarnation.predecessors(), hasLeader).trailers());
    return new ServerCall.Listener<>() {};
  }

  /**
   * A member without an incarnation ID serves no client that has one: it may be about to get
   * another.
   */
  private static boolean isServed(String expected, ClusterIncarnation own) {
    return expected.equals(IncarnationHeaders.ANY)
        || ClusterIncarnation.parse(expected)
            .filter(
                incarnation -> incarnation.matches(own) && (incarnation.id() == 0 || own.id() != 0))
            .isPresent();
  }

  /** Adds the incarnation to the response headers, or to the trailers of a call that has none. */
  private final class DescribedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile boolean hasSentHeaders;

    DescribedCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      hasSentHeaders = true;
      headers.put(IncarnationHeaders.INCARNATION, header());
      super.sendHeaders(headers);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!hasSentHeaders) {
        trailers.put(IncarnationHeaders.INCARNATION, header());
      }
      super.close(status, trailers);
    }
  }
}
