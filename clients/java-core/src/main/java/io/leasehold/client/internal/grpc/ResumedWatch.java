package io.leasehold.client.internal.grpc;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Resumes one watch on each new call of its {@link WatchStream}, from the next undelivered
 * revision, until it is closed. State is confined to the owner thread.
 */
public final class ResumedWatch {
  /** Lists why a watch has no stream. */
  public enum Problem {
    /** The member has canceled the watch by a message, whose reason is the status's description. */
    CANCELED,
    REFUSED,
    /** No member has created it for a request timeout, although each was tried. */
    UNANSWERED
  }

  /** Receives what becomes of a watch, on the owner thread. */
  public interface Sink {
    /** A member has created the watch, possibly not for the first time. */
    void created();

    /** Takes events or a progress notification. Any thread runs {@code next} to fetch more. */
    void received(WatchResponse response, Runnable next);

    /** Revisions are missing, because of a compaction or a move to another incarnation. */
    void skipped(long lostFrom, long continuesAt, boolean isNewIncarnation);

    /** Returns whether the watch is to be retried. */
    boolean failed(Problem problem, String address, Status status);

    void closed();
  }

  private final Transport transport;
  private final WatchCreateRequest request;
  private final Sink sink;

  /** The incarnation that {@link #nextRevision} belongs to. */
  private long incarnation;

  private long nextRevision;

  /** The next revision of an incarnation that was left, until the sink is notified; otherwise 0. */
  private long lostFromRevision;

  /** Null before the start and after the end. */
  private @Nullable WatchStream stream;

  /** Starts a watch whose start revision belongs to an incarnation. Any thread. */
  public ResumedWatch(
      Transport transport, WatchCreateRequest request, long incarnation, Sink sink) {
    this(transport, request, incarnation, sink, false);
  }

  /** As above. The sink of a shared stream must fetch at once, since the other watches wait. */
  ResumedWatch(
      Transport transport,
      WatchCreateRequest request,
      long incarnation,
      Sink sink,
      boolean sharesStream) {
    this.transport = transport;
    this.request = request;
    this.incarnation = incarnation;
    this.sink = sink;
    nextRevision = request.getStartRevision();
    transport.watches.add(this);
    transport.platform.owner().execute(() -> start(sharesStream));
  }

  private void start(boolean sharesStream) {
    // Closing the client may have ended this already.
    if (transport.watches.contains(this)) {
      stream = sharesStream ? transport.sharedWatchStream() : new WatchStream(transport, false);
      stream.add(this);
    }
  }

  ByteString key() {
    return request.getKey();
  }

  /** Returns the request that continues this watch. */
  WatchCreateRequest resumption() {
    if (incarnation != transport.incarnations().moves()) {
      // A revision means nothing in another incarnation: the watch starts again from now.
      incarnation = transport.incarnations().moves();
      lostFromRevision = lostFromRevision == 0 ? nextRevision : lostFromRevision;
      nextRevision = 0;
    }
    return request.toBuilder().setStartRevision(nextRevision).build();
  }

  void created(long revision) {
    if (nextRevision == 0) {
      // Pins the start revision, so that a new stream resumes from it.
      nextRevision = revision + 1;
    }
    if (lostFromRevision != 0) {
      sink.skipped(lostFromRevision, nextRevision, true);
      lostFromRevision = 0;
    }
    sink.created();
  }

  void received(WatchResponse message, Runnable next) {
    if (message.getEventsCount() > 0) {
      nextRevision = message.getEvents(message.getEventsCount() - 1).getKv().getModRevision() + 1;
    }
    sink.received(message, next);
  }

  void compacted(long compactRevision) {
    sink.skipped(nextRevision, compactRevision, false);
    nextRevision = compactRevision;
  }

  /** Reports a problem, and ends this watch unless its sink wants a retry. */
  void failed(Problem problem, String address, Status status) {
    if (!sink.failed(problem, address, status)) {
      end();
    }
  }

  private void end() {
    if (stream != null) {
      stream.remove(this);
      stream = null;
    }
    transport.watches.remove(this);
  }

  /** Any thread. */
  public void close() {
    transport
        .platform
        .owner()
        .execute(
            () -> {
              if (transport.watches.contains(this)) {
                end();
                sink.closed();
              }
            });
  }
}
