package io.leasehold.server.lock;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.FollowRequest;
import io.leasehold.api.v1.FollowedLock;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyView;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.EventLoopWriter;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.keys.HandOverMessages;
import io.leasehold.server.keys.KeyMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves one Exchange or Follow stream: takes its requests, and sends its answers, grants and
 * losses in batches.
 *
 * <p>Requests arrive on the stream's event loop; any thread answers. The stream reads on only while
 * the client reads and few requests are unanswered. When it ends, its claims go and its keys stay.
 */
final class LockStream implements StreamObserver<LockRequests>, OpenStreams.OpenStream {

  private static final int RESPONSE_BYTES = 16 << 10;
  private static final long HEARTBEAT_MILLIS = 1000;

  private final LockContext context;
  private final ServerCallStreamObserver<LockResponses> call;
  private final Executor loop;
  private final Caller caller = Caller.current();
  private final BatchedRequests requests;
  private final StreamGuard guard;
  private final EventLoopWriter<LockResponses> writer;
  private final Consumer<LockStream> closed;
  private final Map<ByteArray, Claim> claims = new ConcurrentHashMap<>();
  private final Queue<LockResponse> unsent = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isFlushPlanned = new AtomicBoolean();
  private final AtomicInteger unanswered = new AtomicInteger();
  private volatile boolean isClosed;

  /** Whether the next message has to be asked for. Event loop. */
  private boolean isPaused;

  /** Create and {@link #open} it while the service method runs. */
  LockStream(
      LockContext context,
      ServerCallStreamObserver<LockResponses> call,
      Executor loop,
      Consumer<LockStream> closed) {
    this.context = context;
    this.guard = new StreamGuard(context, caller);
    this.requests = new BatchedRequests(context);
    this.call = call;
    this.loop = loop;
    this.closed = closed;
    this.writer = new EventLoopWriter<>(call, loop, this::planFlush, this::close);
  }

  void open() {
    call.setOnCancelHandler(this::close);
    call.setOnCloseHandler(this::close);
    call.setOnReadyHandler(writer::write);
    context.openStreams().add(this, RequireLeader.isRequired());
  }

  @Override
  public void onNext(LockRequests batch) {
    Status refusal = requests.refusal(batch);
    if (refusal != null) {
      end(refusal);
    } else if (!isClosed) {
      List<Held> followed = new ArrayList<>();
      batch.getRequestsList().forEach(request -> serve(request, followed));
      confirm(followed, () -> {});
      isPaused = true;
      readOn();
    }
  }

  private void serve(LockRequest request, List<Held> followed) {
    Request answer = new Request(request.getId());
    if (request.hasFollow()) {
      answer.follow(request.getFollow(), followed);
      return;
    }
    ReleaseRequest release = request.getRelease();
    if (request.hasRelease()
        && claims.get(KeyMessages.bytes(release.getKey())) instanceof Held held
        && held.token == release.getToken()) {
      held.isReleasing = true;
    }
    unanswered.incrementAndGet();
    requests.serve(request, this::sendFirst, answer, acquisition -> {});
  }

  private void sendFirst(LockResponse.Builder response) {
    unanswered.decrementAndGet();
    send(response);
  }

  /** Follows the locks of a Follow stream, and sends its first response. */
  void follow(FollowRequest request) {
    List<Held> followed = new ArrayList<>();
    request.getLocksList().forEach(lock -> new Request(0).follow(lock, followed));
    confirm(followed, () -> loop.execute(() -> respond(request.getHeartbeats())));
  }

  /** Sends a response even if there is nothing to report. Event loop. */
  private void respond(boolean isRepeated) {
    flush(writer.hasRoom());
    if (isRepeated && !isClosed) {
      Runnable again = () -> loop.execute(() -> respond(true));
      var unused = context.timer().schedule(again, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Reads the keys that are followed from now on, after a read barrier. */
  private void confirm(List<Held> followed, Runnable done) {
    if (followed.isEmpty()) {
      done.run();
      return;
    }
    unanswered.addAndGet(followed.size());
    KeyAccess keys = context.keysOf().apply(caller);
    var unused =
        keys.read(
                view -> {
                  followed.forEach(held -> held.confirm(keys, view));
                  return true;
                })
            .whenComplete(
                (isRead, failure) -> {
                  if (failure != null) {
                    followed.forEach(
                        held -> held.fail(PendingCall.statusOf(PendingCall.cause(failure))));
                  }
                  unanswered.addAndGet(-followed.size());
                  done.run();
                  planFlush();
                });
  }

  /** Returns whether the client reads its responses. Any thread. */
  boolean hasRoom() {
    return writer.hasRoom();
  }

  private void readOn() {
    if (isPaused
        && !isClosed
        && unanswered.get() < BatchedRequests.REQUESTS_MAX
        && writer.hasRoom()) {
      isPaused = false;
      call.request(1);
    }
  }

  private void send(LockResponse.Builder response) {
    if (!isClosed) {
      unsent.add(response.build());
      planFlush();
    }
  }

  private void planFlush() {
    if (isFlushPlanned.compareAndSet(false, true)) {
      try {
        loop.execute(() -> flush(false));
      } catch (RejectedExecutionException e) {
        close();
      }
    }
  }

  private void flush(boolean isEvenIfEmpty) {
    isFlushPlanned.set(false);
    for (boolean isDue = isEvenIfEmpty; isDue || !unsent.isEmpty(); isDue = false) {
      LockResponses.Builder batch =
          LockResponses.newBuilder().setHeader(context.headers().current());
      for (int bytes = 0; bytes < RESPONSE_BYTES && !unsent.isEmpty(); ) {
        LockResponse next = unsent.remove();
        bytes += next.getSerializedSize();
        batch.addResponses(next);
      }
      writer.send(batch.build());
    }
    readOn();
  }

  @Override
  public void onCompleted() {}

  @Override
  public void onError(Throwable cause) {
    close();
  }

  @Override
  public void cut(EtcdError why) {
    end(why.status());
  }

  void end(Status why) {
    close();
    writer.fail(why);
  }

  private void close() {
    isClosed = true;
    context.openStreams().remove(this);
    claims.values().forEach(this::drop);
    closed.accept(this);
  }

  private void drop(Claim claim) {
    claims.remove(claim.key, claim);
    if (context.claims().remove(claim)) {
      claim.abandoned();
    }
  }

  /** Sends the answers to one request on this stream, and keeps its claim. */
  final class Request implements LockAnswer {
    private final long id;

    Request(long id) {
      this.id = id;
    }

    @Override
    public void send(LockStatus.Builder status, long revision) {
      LockStream.this.send(requests.response(id, status, revision));
    }

    @Override
    public void fail(LockStatus.Builder about, Status why) {
      LockStream.this.send(requests.error(id, about, why));
    }

    /** Sends the grant of a key, and reports the key's end. Apply thread. */
    void hold(ByteArray key, long token, long attempt, Runnable grant) {
      Held held = new Held(key, token, id, attempt);
      // The release may follow the grant at once, and must find the claim.
      Runnable trackAndGrant =
          () -> {
            track(held);
            grant.run();
            held.askIfRequested();
          };
      context.claims().hold(held, trackAndGrant);
    }

    private void follow(FollowedLock lock, List<Held> followed) {
      Held held = new Held(KeyMessages.bytes(lock.getKey()), lock.getToken(), id, 0);
      Claim former = claims.get(held.key);
      if (!held.key.isEmpty()) {
        guard.considerFollow(held.key);
      }
      if (lock.getKey().isEmpty() || lock.getToken() <= 0) {
        fail(
            held.status(),
            EtcdError.BAD_LOCK_REQUEST.because("a followed lock needs its key and its token"));
      } else if (former != null && (former.token > held.token || !(former instanceof Held))) {
        send(held.status().setState(LockStatus.State.SUPERSEDED), 0);
      } else if (!held.countAsWatcher()) {
        fail(held.status(), EtcdError.WATCHER_LIMIT.status());
      } else if (context.claims().follow(held)) {
        track(held);
        followed.add(held);
      } else {
        held.uncount();
        fail(held.status(), EtcdError.NO_LOCK_MEMORY.status());
      }
    }

    /**
     * Keeps a claim that was added, in place of an earlier one on its key, until the stream ends.
     */
    void track(Claim claim) {
      Claim former = claims.put(claim.key, claim);
      if (former != null && former.token > claim.token) {
        // The newer key is the one that can exist.
        claims.replace(claim.key, claim, former);
      } else if (former != null) {
        drop(former);
      }
      if (isClosed || !context.claims().contains(claim)) {
        drop(claim);
      }
    }

    void untrack(Claim claim) {
      claims.remove(claim.key, claim);
    }
  }

  /** Reports the end of a held key. There is one for each lock, so it is small. */
  private final class Held extends Claim {
    private final long id;
    private final long attempt;

    /** Whether the answer to a release on this stream will tell the client. */
    volatile boolean isReleasing;

    private volatile boolean isCounted;

    /** The last request that was sent. Under the lock of {@link LockClaims}. */
    private @Nullable HandOverRecord told;

    /** Whether HELD or FOLLOWED was sent, which a request must follow. Under the same lock. */
    private boolean isAnswered;

    Held(ByteArray key, long token, long id, long attempt) {
      super(key, token);
      this.id = id;
      this.attempt = attempt;
    }

    @Override
    long heapBytes() {
      return ClaimMemory.ofHolder(key);
    }

    LockStatus.Builder status() {
      return LockMessages.status(key, token).setAttempt(attempt);
    }

    /** Returns false if the user has too many watchers. */
    boolean countAsWatcher() {
      if (!guard.countsAsWatcher(key)) {
        return true;
      }
      isCounted = guard.addWatcher();
      return isCounted;
    }

    void uncount() {
      if (isCounted) {
        guard.watcherEnded();
      }
    }

    @Override
    void abandoned() {
      uncount();
    }

    void confirm(KeyAccess keys, KeyView view) {
      Status refusal = keys.readRefusal(KeyBounds.single(key));
      if (refusal != null) {
        guard.audit("Follow", () -> AuditLog.nameOf(KeyBounds.single(key)), 0, refusal);
        fail(refusal);
      } else {
        context
            .claims()
            .confirm(
                this,
                view.getWithoutValue(key, view.revision()),
                () -> {
                  report(LockStatus.State.FOLLOWED);
                  askIfRequested();
                });
      }
    }

    void fail(Status why) {
      claims.remove(key, this);
      if (context.claims().remove(this)) {
        uncount();
        new Request(id).fail(status(), why);
      }
    }

    @Override
    void gone(boolean isReleased) {
      uncount();
      claims.remove(key, this);
      if (!isReleased || !isReleasing) {
        report(isReleased ? LockStatus.State.RELEASED : LockStatus.State.LOST);
      }
    }

    /** Reports a request that is older than this claim. */
    void askIfRequested() {
      isAnswered = true;
      HandOverRecord request = context.locks().notes().of(leaseId, key).request();
      if (request != null && request.token() == token) {
        asked(request);
      }
    }

    @Override
    void asked(HandOverRecord request) {
      if (isAnswered && !request.equals(told)) {
        told = request;
        send(
            LockResponse.newBuilder()
                .setId(id)
                .setStatus(
                    status()
                        .setState(LockStatus.State.HAND_OVER)
                        .setLease(leaseId)
                        .setHandOver(HandOverMessages.pending(request))));
      }
    }

    private void report(LockStatus.State state) {
      send(
          LockResponse.newBuilder()
              .setId(id)
              .setStatus(status().setState(state).setLease(leaseId)));
    }
  }
}
