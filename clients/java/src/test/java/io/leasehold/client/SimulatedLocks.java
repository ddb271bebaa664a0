package io.leasehold.client;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.api.v1.LockStatus.State;
import io.leasehold.api.v1.ReleaseRequest;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.SimulatedCluster.Kind;
import io.leasehold.client.internal.LockService.Mode;
import io.leasehold.client.internal.grpc.LockExchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the lock service of a {@link SimulatedCluster}; acquires and releases count as commits.
 * Guarded by the cluster's lock.
 */
final class SimulatedLocks implements LockExchange.Transport {
  private final SimulatedCluster cluster;
  private final SimulatedKeySpace keySpace;
  private final List<LockRequests> batches = new CopyOnWriteArrayList<>();
  private final List<Stream> streams = new CopyOnWriteArrayList<>();

  /** The latest attempt for each key, including those that a release has voided. */
  private final Map<Bytes, Long> attempts = new HashMap<>();

  private final Set<Long> releasedTokens = new HashSet<>();
  private final Set<Long> ownLeases = new HashSet<>();
  private final List<Runnable> delayed = new ArrayList<>();
  private volatile Consumer<String> leftListener = address -> {};
  private volatile boolean isOffered;
  private volatile boolean isDelaying;
  private volatile @Nullable Status nextError;

  /** Describes a key that a stream reports on; {@code queue} is null once it is held. */
  private record Followed(Bytes key, long token, @Nullable WaitQueue queue) {}

  SimulatedLocks(SimulatedCluster cluster, SimulatedKeySpace keySpace) {
    this.cluster = cluster;
    this.keySpace = keySpace;
  }

  /** Sets whether new streams find the service. */
  void offer(boolean is) {
    isOffered = is;
  }

  /** Answers the next request with an error, and without effect. */
  void failNext(Status error) {
    nextError = error;
  }

  /** Keeps the next request on its way until {@link #deliverDelayed}. */
  void delayNext() {
    isDelaying = true;
  }

  void deliverDelayed() {
    cluster.runOnNetworkThread(() -> delayed.forEach(Runnable::run));
    cluster.settle();
  }

  void breakStream() {
    streams.get(streams.size() - 1).listener.onClose(Status.UNAVAILABLE, new Metadata());
  }

  /** Leaves the member, as the stream of renewals does when it is silent. */
  void leaveMember() {
    leftListener.accept("member");
  }

  int streamsOpened() {
    return streams.size();
  }

  List<LockRequests> batches() {
    return batches;
  }

  List<LockRequest> requests() {
    return batches.stream().flatMap(batch -> batch.getRequestsList().stream()).toList();
  }

  private List<Followed> waiters() {
    return streams.stream()
        .flatMap(stream -> stream.followed.values().stream())
        .filter(one -> one.queue != null)
        .toList();
  }

  int waiterCount() {
    return waiters().size();
  }

  boolean hasWaiterBehind(Bytes key) {
    return waiters().stream().anyMatch(one -> one.queue.isRival(key) && !one.key.equals(key));
  }

  /** Silences the streams of the former history. */
  void restored() {
    streams.forEach(stream -> stream.cancel(null, null));
    attempts.clear();
    releasedTokens.clear();
  }

  void publish() {
    streams.forEach(Stream::publish);
  }

  @Override
  public void execute(Runnable task) {
    cluster.runOnNetworkThread(task);
  }

  @Override
  public LockExchange.Link open(ClientCall.Listener<LockResponses> listener) {
    Stream stream = new Stream(listener, isOffered);
    streams.add(stream);
    return new LockExchange.Link(stream, "member", () -> {});
  }

  @Override
  public void whenLeft(Consumer<String> listener) {
    leftListener = listener;
  }

  @Override
  public int members() {
    return 3;
  }

  @Override
  public Duration requestTimeout() {
    return SimulatedCluster.REQUEST_TIMEOUT;
  }

  private long token(Bytes key) {
    return keySpace.entry(key).map(KeyEntry::createRevision).orElse(0L);
  }

  private boolean isFirst(WaitQueue queue, long token) {
    return keySpace.all().stream()
            .filter(one -> one.createRevision() < token && queue.isRival(one.key()))
            .count()
        < queue.permits();
  }

  private static WaitQueue queue(AcquireRequest request) {
    Mode mode = Mode.valueOf(request.getMode().name());
    return WaitQueue.of(request.getName().toStringUtf8(), mode, Math.max(1, request.getPermits()));
  }

  private static Bytes key(AcquireRequest request) {
    return queue(request).key(request.getLease(), request.getNumber()).bytes();
  }

  private static LockStatus status(State state, long token) {
    return LockStatus.newBuilder().setState(state).setToken(token).build();
  }

  private LockStatus acquire(AcquireRequest request) {
    Bytes key = key(request);
    if (attempts.getOrDefault(key, 0L) >= request.getAttempt()) {
      return status(State.SUPERSEDED, 0);
    }
    if (request.getToken() != 0 && request.getToken() != token(key)) {
      return status(State.LOST, request.getToken());
    }
    if (token(key) == 0) {
      if (request.getWaitMillis() == 0 && !isFirst(queue(request), Long.MAX_VALUE)) {
        return status(State.NOT_ACQUIRED, 0);
      }
      if (request.getTtl() != 0 && !cluster.hasLease(request.getLease())) {
        var unused = cluster.grantNow(request.getLease(), Duration.ofSeconds(request.getTtl()));
        ownLeases.add(request.getLease());
      }
      Put put = new Put(key, Bytes.copyOf(request.getValue().toByteArray()), request.getLease());
      var unused = cluster.commitNow(Txn.when().then(put));
    }
    attempts.put(key, request.getAttempt());
    return status(isFirst(queue(request), token(key)) ? State.HELD : State.QUEUED, token(key));
  }

  private LockStatus release(ReleaseRequest request) {
    Bytes key = Bytes.copyOf(request.getKey().toByteArray());
    if (attempts.merge(key, request.getAttempt(), Math::max) > request.getAttempt()) {
      return status(State.SUPERSEDED, 0);
    }
    long token = request.getToken() == 0 ? token(key) : request.getToken();
    if (token != 0 && token == token(key)) {
      long lease = keySpace.entry(key).orElseThrow().leaseId();
      releasedTokens.add(token);
      keySpace.delete(key);
      if (ownLeases.contains(lease)) {
        cluster.endLease(lease);
      }
    }
    return status(releasedTokens.contains(token) ? State.RELEASED : State.LOST, token);
  }

  private final class Stream extends ClientCall<LockRequests, LockResponses> {
    final Listener<LockResponses> listener;
    final Map<Long, Followed> followed = new HashMap<>();
    private final boolean isServed;
    private boolean isCancelled;

    Stream(Listener<LockResponses> listener, boolean isServed) {
      this.listener = listener;
      this.isServed = isServed;
    }

    @Override
    public void sendMessage(LockRequests batch) {
      if (!isServed) {
        listener.onClose(Status.UNIMPLEMENTED, new Metadata());
        return;
      }
      batches.add(batch);
      for (LockRequest request : batch.getRequestsList()) {
        Status error = nextError;
        nextError = null;
        if (error != null) {
          fail(request.getId(), error);
        } else if (isDelaying) {
          isDelaying = false;
          delayed.add(() -> serve(request));
        } else {
          serve(request);
        }
      }
    }

    private void serve(LockRequest request) {
      long id = request.getId();
      if (request.hasFollow()) {
        Bytes key = Bytes.copyOf(request.getFollow().getKey().toByteArray());
        respond(id, status(State.FOLLOWED, 0));
        follow(id, new Followed(key, request.getFollow().getToken(), null));
        return;
      }
      AcquireRequest acquire = request.getAcquire();
      var unused =
          cluster
              .ask(
                  Kind.COMMIT,
                  true,
                  () -> request.hasAcquire() ? acquire(acquire) : release(request.getRelease()))
              .whenComplete(
                  (status, failure) -> {
                    if (failure != null) {
                      fail(id, error(failure));
                      return;
                    }
                    respond(id, status);
                    boolean isQueued = status.getState() == State.QUEUED;
                    if (isQueued || status.getState() == State.HELD) {
                      WaitQueue queue = isQueued ? queue(acquire) : null;
                      follow(id, new Followed(key(acquire), status.getToken(), queue));
                    }
                  });
    }

    private static Status error(Throwable failure) {
      if (failure instanceof LeaseNotFoundException) {
        return Status.NOT_FOUND.withDescription("etcdserver: requested lease not found");
      }
      return failure instanceof RefusedException
          ? Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: no space")
          : Status.UNAVAILABLE.withDescription("etcdserver: request timed out");
    }

    private void follow(long id, Followed key) {
      synchronized (cluster) {
        if (!isCancelled) {
          followed.put(id, key);
          cluster.publish();
        }
      }
    }

    void publish() {
      Map.copyOf(followed)
          .forEach(
              (id, one) -> {
                if (token(one.key) != one.token) {
                  followed.remove(id);
                  respond(id, status(State.LOST, one.token));
                } else if (one.queue != null && isFirst(one.queue, one.token)) {
                  followed.put(id, new Followed(one.key, one.token, null));
                  respond(id, status(State.HELD, one.token));
                }
              });
    }

    private void respond(long id, LockStatus status) {
      send(LockResponse.newBuilder().setId(id).setStatus(status));
    }

    private void fail(long id, Status error) {
      send(
          LockResponse.newBuilder()
              .setId(id)
              .setErrorCode(error.getCode().value())
              .setError(String.valueOf(error.getDescription())));
    }

    private void send(LockResponse.Builder response) {
      listener.onMessage(LockResponses.newBuilder().addResponses(response).build());
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
      synchronized (cluster) {
        isCancelled = true;
        followed.clear();
      }
    }

    @Override
    public void start(Listener<LockResponses> responses, Metadata headers) {}

    @Override
    public void request(int count) {}

    @Override
    public void halfClose() {}
  }
}
