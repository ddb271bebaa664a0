package io.leasehold.cli.wire;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.client.internal.grpc.ResumedWatch;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/** Reads a {@link ResumedWatch} one response at a time, as etcdctl sees them. One thread reads. */
public final class ResumingWatch implements ResumedWatch.Sink, AutoCloseable {
  /** The reason with which a watch is cancelled when the command moves to another incarnation. */
  public static final String HISTORY_CHANGED =
      "the cluster was restored from a backup or re-created";

  private final BlockingQueue<Supplier<WatchResponse>> responses = new LinkedBlockingQueue<>();
  private final FailoverClient wire;
  private final ResumedWatch watch;
  private boolean wasCreated;

  public ResumingWatch(FailoverClient wire, WatchCreateRequest request) {
    this.wire = wire;
    watch = new ResumedWatch(wire.transport, request, wire.transport.incarnations().moves(), this);
  }

  /**
   * Waits for the next response: changes, a cancellation, or a progress notification.
   *
   * @throws WireException if the watch was rejected, or no member was reachable at the start
   */
  public WatchResponse next() throws InterruptedException {
    return responses.take().get();
  }

  @Override
  public void created() {
    wasCreated = true;
  }

  @Override
  public void received(WatchResponse response, Runnable next) {
    responses.add(
        () -> {
          next.run();
          return response;
        });
  }

  @Override
  public void skipped(long lostFrom, long continuesAt, boolean isNewIncarnation) {
    cancel(isNewIncarnation ? HISTORY_CHANGED : "", isNewIncarnation ? 0 : continuesAt);
  }

  @Override
  public boolean failed(ResumedWatch.Problem problem, String address, Status status) {
    if (problem == ResumedWatch.Problem.UNANSWERED && wasCreated) {
      return true;
    }
    if (problem == ResumedWatch.Problem.CANCELED) {
      cancel(String.valueOf(status.getDescription()), 0);
    } else {
      responses.add(
          () -> {
            throw wire.exception("", address, status);
          });
    }
    return false;
  }

  private void cancel(String reason, long compactRevision) {
    responses.add(
        WatchResponse.newBuilder()
                .setCanceled(true)
                .setCancelReason(reason)
                .setCompactRevision(compactRevision)
            ::build);
  }

  @Override
  public void closed() {}

  @Override
  public void close() {
    watch.close();
  }
}
