package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.Transaction;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.watch.WatchHub;
import io.leasehold.server.watch.WatchRefusal;
import io.leasehold.server.watch.WatchSink;
import io.leasehold.server.watch.WatchSpec;
import io.leasehold.server.watch.WatchSubscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads, writes and watches keys for one client's Lock and Election calls, with that client's
 * permissions. Any thread.
 */
public final class ClientKeyAccess implements KeyAccess {
  private static final long MILLIS_PER_SECOND = 1000;

  private final RequestRouter router;
  private final KeyReads reads;
  private final WatchHub hub;
  private final AccessChecker access;
  private final LockClaims claims;
  private final Caller caller;

  public ClientKeyAccess(
      RequestRouter router,
      KeyReads reads,
      WatchHub hub,
      AccessChecker access,
      LockClaims claims,
      Caller caller) {
    this.claims = claims;
    this.access = access;
    this.caller = caller;
    this.router = router;
    this.reads = reads;
    this.hub = hub;
  }

  @Override
  public LockClaims claims() {
    return claims;
  }

  @Override
  public @Nullable Status readRefusal(KeyBounds range) {
    EtcdError refusal = access.readRefusal(caller, range);
    return refusal == null ? null : refusal.status();
  }

  @Override
  public CompletableFuture<Outcome.Transacted> transact(
      Transaction txn, Consumer<Outcome.Transacted> applied) {
    CompletableFuture<Outcome.Transacted> answer = new CompletableFuture<>();
    router.propose(
        caller.identity(),
        new Command.Transact(txn),
        completing(answer, Outcome.Transacted.class, applied));
    return answer;
  }

  @Override
  public <T> CompletableFuture<T> read(Function<KeyView, T> reading) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    router.readBarrier(
        () ->
            reads.read(
                true, view -> answer.complete(reading.apply(view)), error -> fail(answer, error)),
        failure -> fail(answer, EtcdError.of(failure)));
    return answer;
  }

  @Override
  public CompletableFuture<Long> grant(long ttlSeconds) {
    CompletableFuture<Outcome.Granted> answer = new CompletableFuture<>();
    router.grant(
        caller.identity(),
        ttlSeconds * MILLIS_PER_SECOND,
        Description.NONE,
        completing(answer, Outcome.Granted.class, granted -> {}));
    return answer.thenApply(Outcome.Granted::leaseId);
  }

  @Override
  public Watching watch(List<KeyBounds> ranges, long firstRevision, Watcher watcher) {
    WatchSubscriber subscriber = hub.open(new Sink(new AuthorizedWatcher(ranges, watcher)));
    for (KeyBounds range : ranges) {
      subscriber.create(0, WatchSpec.of(range, firstRevision));
    }
    return subscriber::close;
  }

  /** Returns a reply that completes a future with the expected outcome, and fails it otherwise. */
  private static <T> Reply<Outcome> completing(
      CompletableFuture<T> answer, Class<T> expected, Consumer<T> applied) {
    return Reply.of(
        outcome -> {
          if (expected.isInstance(outcome)) {
            applied.accept(expected.cast(outcome));
            answer.complete(expected.cast(outcome));
          } else {
            fail(answer, Objects.requireNonNullElse(EtcdError.refusal(outcome), EtcdError.FAILED));
          }
        },
        failure -> fail(answer, EtcdError.of(failure)));
  }

  private static void fail(CompletableFuture<?> answer, EtcdError error) {
    answer.completeExceptionally(error.status().asRuntimeException());
  }

  /** Notifies a watcher of changes as long as the client may read all of its ranges. */
  private final class AuthorizedWatcher implements Watcher {
    private final List<KeyBounds> ranges;
    private final Watcher watcher;
    private boolean isOver;

    AuthorizedWatcher(List<KeyBounds> ranges, Watcher watcher) {
      this.ranges = ranges;
      this.watcher = watcher;
    }

    @Override
    public void changed(long revision, List<KeyEvent> events) {
      if (isOver) {
        return;
      }
      for (KeyBounds range : ranges) {
        EtcdError refusal = access.readRefusal(caller, range);
        if (refusal != null) {
          isOver = true;
          watcher.ended(refusal.status());
          return;
        }
      }
      watcher.changed(revision, events);
    }

    @Override
    public void ended(Status why) {
      if (!isOver) {
        isOver = true;
        watcher.ended(why);
      }
    }
  }

  /** Forwards events. Always ready, since they are processed elsewhere. */
  record Sink(Watcher watcher) implements WatchSink {
    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void events(long watchId, long revision, List<Event> events, boolean mayFragment) {
      List<KeyEvent> ofOneRevision = new ArrayList<>();
      long current = 0;
      for (Event event : events) {
        long eventRevision = event.getKv().getModRevision();
        if (eventRevision != current && !ofOneRevision.isEmpty()) {
          watcher.changed(current, List.copyOf(ofOneRevision));
          ofOneRevision.clear();
        }
        current = eventRevision;
        ofOneRevision.add(KeyMessages.event(event));
      }
      if (!ofOneRevision.isEmpty()) {
        watcher.changed(current, ofOneRevision);
      }
    }

    @Override
    public void handled() {}

    @Override
    public void created(long watchId, long revision) {}

    @Override
    public void refused(WatchRefusal why, long revision) {
      watcher.ended(
          why == WatchRefusal.TOO_MANY_WATCHERS || why == WatchRefusal.TOO_MANY_STREAMS
              ? EtcdError.NO_WATCHER_MEMORY.status()
              : Status.INTERNAL.withDescription("leasehold: cannot watch: " + why));
    }

    @Override
    public void canceled(long watchId, long revision) {}

    @Override
    public void compacted(long watchId, long revision, long compactedRevision) {
      watcher.ended(EtcdError.COMPACTED.status());
    }

    @Override
    public void progress(long watchId, long revision) {}

    @Override
    public void failed() {
      watcher.ended(EtcdError.STOPPED.status());
    }
  }
}
