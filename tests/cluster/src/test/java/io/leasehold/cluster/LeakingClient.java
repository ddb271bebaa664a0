package io.leasehold.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.AcquireRequest;
import io.leasehold.api.v1.LockRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.api.v1.LockResponse;
import io.leasehold.api.v1.LockResponses;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import io.leasehold.harness.MetricsPage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Creates leases, locks, waiters or watchers on one connection until the member refuses one. Each
 * leak returns the text of that refusal. Test thread only, for one leak.
 */
final class LeakingClient implements AutoCloseable {
  private static final int IN_FLIGHT_MAX = 256;
  private static final long TTL_SECONDS = 3600;
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String ACCEPTED = "";

  private final MemberProcess member;
  private final ManagedChannel channel;
  private final Semaphore window = new Semaphore(IN_FLIGHT_MAX);
  private final Queue<Long> leases = new ConcurrentLinkedQueue<>();
  private volatile String refusal = ACCEPTED;

  LeakingClient(MemberProcess member) {
    this.member = member;
    this.channel =
        NettyChannelBuilder.forTarget(member.endpoint()).usePlaintext().directExecutor().build();
  }

  String leases() throws InterruptedException {
    return leak(number -> grant(new Metadata()));
  }

  /** Gives each lease a holder of its own, with as many labels as a member keeps. */
  String leasesWithLabels() throws InterruptedException {
    return leak(
        number -> {
          Metadata headers = new Metadata();
          headers.put(
              Metadata.Key.of("leasehold-labels", Metadata.ASCII_STRING_MARSHALLER),
              IntStream.range(0, 8)
                  .mapToObj(label -> "label" + label + "=" + "x".repeat(100) + number)
                  .collect(Collectors.joining(",")));
          grant(headers);
        });
  }

  private void grant(Metadata headers) {
    LeaseGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .leaseGrant(
            LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build(),
            new Answers<LeaseGrantResponse>(
                granted -> {
                  leases.add(granted.getID());
                  return List.of(ACCEPTED);
                }));
  }

  String heldLocks() throws InterruptedException {
    return locks(number -> AcquireRequest.newBuilder().setName(copyFromUtf8("leaked-" + number)));
  }

  String waiters(String lock) throws InterruptedException {
    return locks(
        number ->
            AcquireRequest.newBuilder()
                .setName(copyFromUtf8(lock))
                .setMode(AcquireRequest.Mode.WRITE)
                .setNumber(number)
                .setWaitMillis(-1));
  }

  private String locks(IntFunction<AcquireRequest.Builder> acquire) throws InterruptedException {
    long lease = LoopbackCluster.grant(member, TTL_SECONDS);
    leases.add(lease);
    StreamObserver<LockRequests> stream =
        LocksGrpc.newStub(channel)
            .exchange(
                new Answers<LockResponses>(
                    batch ->
                        batch.getResponsesList().stream().map(LockResponse::getError).toList()));
    return leak(
        number ->
            stream.onNext(
                LockRequests.newBuilder()
                    .addRequests(
                        LockRequest.newBuilder()
                            .setAcquire(acquire.apply(number).setLease(lease).setAttempt(1)))
                    .build()));
  }

  /** Calls etcd's Lock, whose waiters get no answer, so only a metric shows their arrival. */
  String waitingCalls(String lock) throws IOException {
    var request = io.leasehold.api.v3lockpb.LockRequest.newBuilder().setName(copyFromUtf8(lock));
    for (double claims = claims(); refusal.isEmpty(); claims += IN_FLIGHT_MAX) {
      for (int i = 0; i < IN_FLIGHT_MAX; i++) {
        LockGrpc.newStub(channel).lock(request.build(), new Answers<>(held -> List.of("held")));
      }
      double expected = claims + IN_FLIGHT_MAX;
      Conditions.await(
          "the calls wait", PATIENCE, () -> !refusal.isEmpty() || claims() >= expected);
    }
    return refusal;
  }

  private double claims() throws IOException {
    return MetricsPage.value(member, "leasehold_lock_claims");
  }

  String watchersOfOneStream(long startRevision) throws InterruptedException {
    StreamObserver<WatchRequest> stream = watchStream();
    return leak(number -> stream.onNext(watch(number, startRevision)));
  }

  String watchersWithAStreamEach(long startRevision) throws InterruptedException {
    return leak(number -> watchStream().onNext(watch(number, startRevision)));
  }

  /**
   * Opens streams with one watcher each, whatever the answers. Returns the first refusal, if any.
   */
  String watchStreams(int count, long startRevision) throws InterruptedException {
    for (int number = 1; number <= count; number++) {
      awaitWindow(1);
      watchStream().onNext(watch(number, startRevision));
    }
    awaitAllAnswers();
    return refusal;
  }

  private StreamObserver<WatchRequest> watchStream() {
    return WatchGrpc.newStub(channel)
        .watch(new Answers<WatchResponse>(created -> List.of(created.getCancelReason())));
  }

  private static WatchRequest watch(int number, long startRevision) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(copyFromUtf8("watched/" + number))
                .setStartRevision(startRevision))
        .build();
  }

  private String leak(IntConsumer request) throws InterruptedException {
    for (int number = 1; refusal.isEmpty(); number++) {
      awaitWindow(1);
      request.accept(number);
    }
    awaitAllAnswers();
    return refusal;
  }

  /** Revokes the leaked leases, with their locks and waiters. */
  void revokeLeases() throws InterruptedException {
    for (long lease : leases) {
      awaitWindow(1);
      LeaseGrpc.newStub(channel)
          .leaseRevoke(
              LeaseRevokeRequest.newBuilder().setID(lease).build(),
              new Answers<LeaseRevokeResponse>(revoked -> List.of(ACCEPTED)));
    }
    awaitAllAnswers();
  }

  private void awaitAllAnswers() throws InterruptedException {
    awaitWindow(IN_FLIGHT_MAX);
    window.release(IN_FLIGHT_MAX);
  }

  private void awaitWindow(int requests) throws InterruptedException {
    if (!window.tryAcquire(requests, PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("no answer after '" + refusal + "': " + member.lastLines());
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  /** Counts the answers of one call, and keeps the first refusal. Runs on gRPC's thread. */
  private final class Answers<T> implements StreamObserver<T> {
    private final Function<T, List<String>> errors;

    /**
     * @param errors returns one text for each request that a message answers
     */
    Answers(Function<T, List<String>> errors) {
      this.errors = errors;
    }

    @Override
    public void onNext(T message) {
      errors.apply(message).forEach(this::answered);
    }

    @Override
    public void onError(Throwable cause) {
      answered(String.valueOf(Status.fromThrowable(cause).getDescription()));
    }

    @Override
    public void onCompleted() {}

    private void answered(String error) {
      if (refusal.isEmpty()) {
        refusal = error;
      }
      window.release();
    }
  }
}
