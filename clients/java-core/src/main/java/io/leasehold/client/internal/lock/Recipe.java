package io.leasehold.client.internal.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyChange;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.Operation.Order;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.Txn;
import io.leasehold.client.TxnResult;
import io.leasehold.client.UnavailableException;
import io.leasehold.client.Watcher;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.WaitWarnings;
import io.leasehold.client.internal.WatchObserver;
import io.leasehold.client.internal.cluster.ObservableKeys;
import io.leasehold.client.internal.cluster.Retry;
import io.leasehold.client.internal.protocol.LockKey;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.protocol.LockProtocol.HoldListener;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.protocol.LockProtocol.Removal;
import io.leasehold.client.internal.protocol.LockProtocol.Request;
import io.leasehold.client.internal.protocol.Outcome;
import io.leasehold.client.internal.protocol.WaitQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows etcd's recipe where a cluster lacks the lock service: creates a key, and watches the
 * older keys until they are gone. Any thread.
 */
final class Recipe implements LockProtocol.Ticket {
  private static final Logger LOG = LoggerFactory.getLogger(Recipe.class);

  /** A key that is held only briefly needs no watch. */
  private static final long WATCH_AFTER_NANOS = Duration.ofMillis(50).toNanos();

  private final ObservableKeys cluster;
  private final Request request;
  private final WaitQueue queue;
  private final Listener listener;

  private final Retry retry;

  /** Completes with the request that creates the key, which a removal must not overtake. */
  private final CompletableFuture<Removal> removal = new CompletableFuture<>();

  private volatile long token;
  private volatile boolean isForgotten;

  @GuardedBy("this")
  private @Nullable Watcher watcher;

  private Recipe(ObservableKeys cluster, Request request, Listener listener) {
    this.cluster = cluster;
    this.request = request;
    this.queue = request.lock().queue();
    this.listener = listener;
    this.retry = new Retry(cluster.scheduler(), "to watch the queue of " + queue.name());
  }

  static LockProtocol protocol(ObservableKeys cluster) {
    return (request, listener) -> new Recipe(cluster, request, listener).join();
  }

  /** Adds the key to the end of the queue, or finds the one of an earlier attempt. */
  private Recipe join() {
    Bytes key = request.key();
    if (request.lock().priority() != 0) {
      LOG.warn("{} waits without its priority: the cluster lacks the lock service", key);
    }
    Read oldest = Read.of(queue.range()).order(Order.OLDEST_FIRST).limit(queue.permits());
    Txn txn =
        Txn.when(Condition.missing(key))
            .then(new Put(key, request.lock().value(), request.leaseId()), oldest)
            .otherwise(Read.of(KeyRange.of(key)), oldest);
    long inDoubt = cluster.keys().writesInDoubt();
    var unused =
        cluster
            .keys()
            .forLocks()
            .committed(txn.repeatable())
            .whenComplete(
                (result, failure) -> {
                  if (cluster.keys().writesInDoubt() != inDoubt) {
                    listener.mayCreateLate();
                  }
                  if (failure == null) {
                    joined(result);
                  } else {
                    boolean mayExist =
                        CallFutures.unwrapped(failure) instanceof OutcomeUnknownException;
                    removal.complete(mayExist ? Removal.BY_DELETE : Removal.NOT_NEEDED);
                    listener.failed(failure);
                  }
                });
    return this;
  }

  private void joined(TxnResult result) {
    token =
        result.succeeded() ? result.revision() : result.found(0).entries().get(0).createRevision();
    removal.complete(Removal.BY_DELETE);
    List<KeyEntry> oldest = result.found(1).entries();
    boolean isBehind =
        oldest.stream()
                .filter(one -> one.createRevision() < token)
                .mapToLong(queue::permitsTakenBy)
                .sum()
            >= queue.permits();
    // Keys that do not compete may have filled the read limit and hidden competing entries.
    boolean isComplete =
        oldest.size() < queue.permits()
            || oldest.stream().anyMatch(one -> one.createRevision() >= token);
    if (!isBehind && isComplete) {
      held(result.revision());
    } else if (isBehind && !request.waits()) {
      oldest.stream()
          .flatMap(one -> LockKey.of(queue.name(), one).filter(LockKey::isInDoubt).stream())
          .forEach(this::warnOfKeyInDoubt);
      listener.decided(Outcome.TAKEN);
    } else {
      look();
    }
  }

  private void look() {
    if (isForgotten) {
      return;
    }
    QueueReader reader = new QueueReader(cluster.keys().forLocks(), queue, request.key(), token);
    whenRead(
        reader.ahead(),
        ahead -> {
          ahead.keys().stream().filter(LockKey::isInDoubt).forEach(this::warnOfKeyInDoubt);
          if (reader.admits(ahead)) {
            whenRead(
                reader.existsAt(),
                revision ->
                    revision.ifPresentOrElse(this::held, () -> listener.decided(Outcome.KEY_LOST)));
          } else if (request.waits()) {
            listener.queued();
            // A waiter with a single predecessor must not be notified of all other entries.
            KeyRange range =
                queue.permits() == 1
                    ? KeyRange.of(ahead.keys().get(0).entry().key())
                    : queue.range();
            watch(range, request.incarnation(), ahead.revision(), new Predecessors(ahead.keys()));
          } else {
            listener.decided(Outcome.TAKEN);
          }
        });
  }

  private void warnOfKeyInDoubt(LockKey ahead) {
    WaitWarnings.warn(
        request.key(),
        "the key %s is ahead of it, which may not be a lock's. If it is not, give it another name"
            .formatted(ahead.entry().key()));
  }

  private <A> void whenRead(CompletableFuture<A> read, Consumer<A> next) {
    var unused =
        read.whenComplete(
            (answer, failure) -> {
              if (request.incarnation() != cluster.incarnations().moves()) {
                listener.decided(Outcome.FORMER_INCARNATION);
              } else if (failure == null) {
                next.accept(answer);
              } else if (request.waits()
                  && CallFutures.unwrapped(failure) instanceof UnavailableException) {
                // The key keeps its place for as long as its lease lives.
                retry.failed(failure, this::look);
              } else {
                listener.failed(failure);
              }
            });
  }

  private void held(long revision) {
    retry.succeeded();
    cluster
        .scheduler()
        .after(
            WATCH_AFTER_NANOS,
            () -> watch(KeyRange.of(request.key()), request.incarnation(), revision, new OwnKey()));
    listener.decided(Outcome.DONE);
  }

  private synchronized void watch(
      KeyRange range, long incarnation, long afterRevision, WatchObserver observer) {
    if (watcher == null && !isForgotten) {
      watcher =
          cluster.watches().watch(range, incarnation, afterRevision + 1, observer, Runnable::run);
    }
  }

  private synchronized void closeWatch() {
    if (watcher != null) {
      watcher.close();
      watcher = null;
    }
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public long backlog() {
    return 0;
  }

  @Override
  public void followAgain(long revision) {
    watch(KeyRange.of(request.key()), cluster.incarnations().moves(), revision, new OwnKey());
  }

  @Override
  public void forget() {
    isForgotten = true;
    retry.close();
    closeWatch();
  }

  @Override
  public CompletableFuture<Removal> release() {
    forget();
    return removal;
  }

  /** Reads the queue again, once, when enough keys are gone or the watch cannot tell. */
  private final class Predecessors implements WatchObserver {
    private final Map<Bytes, Integer> permitsTaken = new HashMap<>();
    private boolean isOver;

    Predecessors(List<LockKey> keys) {
      keys.forEach(one -> permitsTaken.put(one.entry().key(), queue.permitsTakenBy(one.mode())));
    }

    @Override
    public void created() {
      retry.succeeded();
    }

    @Override
    public void changed(List<KeyChange> changes) {
      changes.stream()
          .filter(change -> change.isDeletion() || queue.permitsTakenBy(change.entry()) == 0)
          .forEach(change -> permitsTaken.remove(change.entry().key()));
      if (permitsTaken.values().stream().mapToLong(taken -> taken).sum() < queue.permits()) {
        end(Recipe.this::look);
      }
    }

    @Override
    public void missed() {
      end(Recipe.this::look);
    }

    @Override
    public void failed(Throwable why) {
      end(() -> retry.failed(why, Recipe.this::look));
    }

    private void end(Runnable next) {
      if (!isOver) {
        isOver = true;
        closeWatch();
        next.run();
      }
    }
  }

  /** Follows the held key. A new value, as when a leader proclaims one, changes nothing. */
  private final class OwnKey implements WatchObserver {
    @Override
    public void created() {
      listener.toHolder(HoldListener::followed);
    }

    @Override
    public void changed(List<KeyChange> changes) {
      // A key that has become an ordinary one keeps nobody waiting.
      if (changes.stream()
          .anyMatch(one -> one.isDeletion() || LockKey.of(queue.name(), one.entry()).isEmpty())) {
        listener.toHolder(HoldListener::gone);
      }
    }

    @Override
    public void missed() {
      listener.toHolder(HoldListener::missed);
    }

    @Override
    public void failed(Throwable why) {
      closeWatch();
      listener.toHolder(holder -> holder.unfollowed(why));
    }
  }
}
