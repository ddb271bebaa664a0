package io.leasehold.server.call;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.leasehold.api.history.ClusterHistory;
import io.leasehold.api.history.HistoryHeaders;
import io.leasehold.api.history.HistoryReport;
import io.leasehold.core.state.History;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;

/**
 * Refuses calls that expect another history than this member's, and names the history in the
 * responses to the others. Ignores calls without {@link HistoryHeaders#HISTORY}. Any thread.
 *
 * <p>One check at the start of a call is enough: a history ID never changes within a process.
 */
public final class HistoryInterceptor implements ServerInterceptor {
  private final long clusterId;
  private final ReplicatedLog log;
  private final ReplicatedState state;

  public HistoryInterceptor(long clusterId, ReplicatedLog log, ReplicatedState state) {
    this.clusterId = clusterId;
    this.log = log;
    this.state = state;
  }

  /** Returns the value of {@link HistoryHeaders#HISTORY} that names this member's history now. */
  public String header() {
    return new ClusterHistory(clusterId, state.history().id()).header();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    String expected = metadata.get(HistoryHeaders.HISTORY);
    if (expected == null) {
      return next.startCall(call, metadata);
    }
    History history = state.history();
    ClusterHistory own = new ClusterHistory(clusterId, history.id());
    if (isServed(expected, own)) {
      return next.startCall(new DescribedCall<>(call), metadata);
    }
    boolean hasLeader = log.leadership().leader() != null;
    call.close(
        HistoryHeaders.refusal(own),
        new HistoryReport(own, history.predecessors(), hasLeader).trailers());
    return new ServerCall.Listener<>() {};
  }

  /**
   * A member without a history ID serves no client that has one: it may be about to get another.
   */
  private static boolean isServed(String expected, ClusterHistory own) {
    return expected.equals(HistoryHeaders.ANY)
        || ClusterHistory.parse(expected)
            .filter(history -> history.matches(own) && (history.id() == 0 || own.id() != 0))
            .isPresent();
  }

  /** Adds the history to the response headers, or to the trailers of a call that has none. */
  private final class DescribedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private volatile boolean hasSentHeaders;

    DescribedCall(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      hasSentHeaders = true;
      headers.put(HistoryHeaders.HISTORY, header());
      super.sendHeaders(headers);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!hasSentHeaders) {
        trailers.put(HistoryHeaders.HISTORY, header());
      }
      super.close(status, trailers);
    }
  }
}
