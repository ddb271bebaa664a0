package io.leasehold.server.keys;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.ResponseHeader;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeCursor;
import io.leasehold.core.key.RangeQueries;
import io.leasehold.core.key.RangeQuery;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.call.EtcdError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends ranges of any size, each from one snapshot and one part at a time. No thread waits for a
 * client. A few run at once, at most half of them for one connection, and the others wait without a
 * snapshot. Any thread.
 */
final class RangeTransfers {
  private static final Logger LOG = LoggerFactory.getLogger(RangeTransfers.class);

  static final long PART_BYTES = MemoryPlan.RANGE_PART_BYTES;
  private static final int WAITING_MAX = 1024;
  private static final int CHECKS_PER_IDLE_MAX = 10;

  private final Supplier<KeyReadTransaction> views;
  private final Executor readers;
  private final LongFunction<ResponseHeader> headers;
  private final Duration idleMax;
  private final int runningMax;
  private final AtomicLong arrivals = new AtomicLong();

  @GuardedBy("this")
  private final Queue<Transfer> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private final List<Transfer> running = new ArrayList<>();

  /**
   * @param idleMax how long a client may receive nothing
   */
  RangeTransfers(
      Supplier<KeyReadTransaction> views,
      Executor readers,
      LongFunction<ResponseHeader> headers,
      int runningMax,
      Duration idleMax) {
    this.views = views;
    this.readers = readers;
    this.headers = headers;
    this.runningMax = runningMax;
    this.idleMax = idleMax;
  }

  /** Sends the answer to a query in the order of keys, as of now or later. */
  void start(RangeQuery query, RangeSink sink) {
    if (add(new Transfer(query, sink))) {
      startNext();
    } else {
      sink.fail(EtcdError.TOO_MANY_REQUESTS);
    }
  }

  private synchronized boolean add(Transfer transfer) {
    waiting.removeIf(one -> one.sink.isGivenUp());
    return waiting.size() < WAITING_MAX && waiting.add(transfer);
  }

  private synchronized boolean remove(Transfer transfer) {
    return running.remove(transfer);
  }

  private synchronized List<Transfer> removeWaiting(long lastArrival) {
    List<Transfer> removed = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.element().arrival <= lastArrival) {
      removed.add(waiting.remove());
    }
    return removed;
  }

  private synchronized @Nullable Transfer admit() {
    for (Iterator<Transfer> all = waiting.iterator(); all.hasNext(); ) {
      Transfer next = all.next();
      if (hasRoom(next.sink.connection())) {
        all.remove();
        running.add(next);
        return next;
      }
    }
    return null;
  }

  /** Returns whether a transfer on this connection would start at once. */
  synchronized boolean hasRoom(Object connection) {
    return running.size() < runningMax
        && 2 * running.stream().filter(one -> one.sink.connection().equals(connection)).count()
            < runningMax;
  }

  private void startNext() {
    Transfer next = admit();
    if (next != null) {
      next.plan(next::open);
    }
  }

  private final class Transfer {
    private final RangeQuery query;
    private final RangeSink sink;
    private final long arrival = arrivals.incrementAndGet();
    private long lastArrivalAtPart;
    private Runnable closeView = () -> {};
    private ResponseHeader header = ResponseHeader.getDefaultInstance();

    Transfer(RangeQuery query, RangeSink sink) {
      this.query = query;
      this.sink = sink;
    }

    /** Runs a step, which plans the next one or ends the transfer. */
    void plan(Runnable step) {
      Runnable guarded =
          () -> {
            try {
              if (sink.isGivenUp()) {
                end(null);
              } else {
                step.run();
              }
            } catch (StateStoreException e) {
              LOG.info("a large range is aborted: {}", e.getMessage());
              end(EtcdError.STOPPED);
            } catch (RuntimeException | OutOfMemoryError e) {
              LOG.error("a large range failed", e);
              end(EtcdError.FAILED);
            }
          };
      try {
        readers.execute(guarded);
      } catch (RejectedExecutionException e) {
        // The member stops, which ends all calls and snapshots.
        LOG.debug("a large range is aborted", e);
      }
    }

    void open() {
      KeyReadTransaction view = views.get();
      closeView = view::close;
      header = headers.apply(view.revision());
      KeyRefusal refusal = RangeQueries.refusal(view, query);
      if (refusal != null) {
        end(EtcdError.of(refusal));
      } else if (sink.needsLength()) {
        measure(view, new RangeCursor(view, query), 0);
      } else {
        send(new RangeCursor(view, query));
      }
    }

    private void measure(KeyView view, RangeCursor cursor, long before) {
      long bytes = before + next(cursor).getSerializedSize();
      if (cursor.hasNext()) {
        plan(() -> measure(view, cursor, bytes));
      } else if (sink.begin(bytes)) {
        send(new RangeCursor(view, query));
      } else {
        end(null);
      }
    }

    private void send(RangeCursor cursor) {
      RangeResponse part = next(cursor);
      lastArrivalAtPart = arrivals.get();
      await(sink.send(part, !cursor.hasNext()), cursor, idleMax);
    }

    private void await(CompletableFuture<Void> sent, RangeCursor cursor, Duration time) {
      var unused =
          sent.copy()
              .orTimeout(time.toNanos(), TimeUnit.NANOSECONDS)
              .whenComplete((nothing, failure) -> plan(() -> proceed(sent, cursor)));
    }

    private void proceed(CompletableFuture<Void> sent, RangeCursor cursor) {
      if (sent.isDone()) {
        if (!sent.isCompletedExceptionally() && cursor.hasNext()) {
          send(cursor);
        } else {
          end(null);
        }
      } else if (sink.hasReadWithin(idleMax)) {
        await(sent, cursor, idleMax.dividedBy(CHECKS_PER_IDLE_MAX));
      } else {
        end(EtcdError.TIMED_OUT);
        // Behind many clients that do not read, a range would wait for the idle limit of each.
        removeWaiting(lastArrivalAtPart).forEach(one -> one.sink.fail(EtcdError.TOO_MANY_REQUESTS));
      }
    }

    private RangeResponse next(RangeCursor cursor) {
      RangeResponse part = KeyMessages.rangeResponse(cursor.next(PART_BYTES), header);
      return cursor.hasNext() ? part.toBuilder().clearHeader().build() : part;
    }

    private void end(@Nullable EtcdError failure) {
      if (!remove(this)) {
        return;
      }
      closeView.run();
      startNext();
      if (failure != null) {
        sink.fail(failure);
      }
    }
  }
}
