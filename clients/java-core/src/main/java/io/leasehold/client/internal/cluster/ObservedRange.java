package io.leasehold.client.internal.cluster;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OperationResult.Found;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.WatchObserver;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Watches a range of keys, and reads it again whenever the watch has missed changes or has failed.
 * Any thread.
 */
public final class ObservedRange implements AutoCloseable {
  /** Receives the state of the keys, in order, and one call at a time. */
  public interface Listener {
    void reloaded(long incarnation, Found all);

    void changed(long incarnation, List<KeyChange> changes);
  }

  private final ObservableKeys cluster;
  private final KeyRange range;
  private final Listener listener;
  private final Starter starter;
  private final Executor executor;
  private final Retry retry;
  private volatile boolean isClosed;

  @GuardedBy("this")
  private @Nullable Watcher watcher;

  private interface Starter {
    Watcher watch(long incarnation, long fromRevision, WatchObserver observer);
  }

  /** Observes a range for a listener that may be slow, which then delays no other watch. */
  public static ObservedRange onOwnStream(
      ObservableKeys cluster, KeyRange range, Listener listener, Executor executor) {
    Starter starter =
        (incarnation, from, observer) ->
            cluster.watches().watch(range, incarnation, from, observer, executor);
    return new ObservedRange(cluster, range, listener, starter, executor);
  }

  /** Observes a range for a listener that never blocks. */
  public static ObservedRange onSharedStream(
      ObservableKeys cluster, KeyRange range, Listener listener) {
    Starter starter =
        (incarnation, from, observer) ->
            cluster.watches().watchOnSharedStream(range, incarnation, from, observer);
    return new ObservedRange(cluster, range, listener, starter, Runnable::run);
  }

  private ObservedRange(
      ObservableKeys cluster,
      KeyRange range,
      Listener listener,
      Starter starter,
      Executor executor) {
    this.starter = starter;
    this.cluster = cluster;
    this.range = range;
    this.listener = listener;
    this.executor = executor;
    this.retry = new Retry(cluster.scheduler(), "to watch " + range.from());
  }

  /** Starts to watch after a revision whose state the listener has. */
  public synchronized void watchAfter(long incarnation, long revision) {
    if (!isClosed) {
      watcher = starter.watch(incarnation, revision + 1, new Observer(incarnation));
    }
  }

  private void reload() {
    long incarnation = cluster.incarnations().moves();
    var unused =
        cluster
            .keys()
            .found(Read.of(range))
            .whenCompleteAsync(
                (found, failure) -> {
                  if (failure != null) {
                    retry.failed(failure, this::reload);
                  } else if (!isClosed) {
                    try {
                      listener.reloaded(incarnation, found);
                    } catch (RuntimeException | Error e) {
                      LoggerFactory.getLogger(ObservedRange.class).warn("a listener failed", e);
                    }
                    watchAfter(incarnation, found.revision());
                  }
                },
                executor);
  }

  private synchronized void closeWatch() {
    if (watcher != null) {
      watcher.close();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    retry.close();
    closeWatch();
  }

  /** Follows one watch, which may still deliver events after a read has superseded it. */
  private final class Observer implements WatchObserver {
    private final long incarnation;
    private boolean isOver;

    Observer(long incarnation) {
      this.incarnation = incarnation;
    }

    @Override
    public void created() {
      if (!isOver) {
        retry.succeeded();
      }
    }

    @Override
    public void changed(List<KeyChange> changes) {
      if (!isOver && !isClosed) {
        listener.changed(incarnation, changes);
      }
    }

    @Override
    public void missed() {
      end(ObservedRange.this::reload);
    }

    @Override
    public void failed(Throwable why) {
      end(() -> retry.failed(why, ObservedRange.this::reload));
    }

    private void end(Runnable next) {
      if (!isOver) {
        isOver = true;
        closeWatch();
        next.run();
      }
    }
  }
}
