package io.leasehold.server.lock;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v3electionpb.CampaignRequest;
import io.leasehold.api.v3electionpb.CampaignResponse;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3electionpb.LeaderKey;
import io.leasehold.api.v3electionpb.LeaderRequest;
import io.leasehold.api.v3electionpb.LeaderResponse;
import io.leasehold.api.v3electionpb.ProclaimRequest;
import io.leasehold.api.v3electionpb.ProclaimResponse;
import io.leasehold.api.v3electionpb.ResignRequest;
import io.leasehold.api.v3electionpb.ResignResponse;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.SerializedWriter;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.KeyValueMessage;
import io.leasehold.server.memory.AnswerShare;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's Election service, where the first in a queue leads and publishes a value. Any
 * thread, nothing blocks.
 */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
  private static final Status NOT_LEADER = Status.UNKNOWN.withDescription("election: not leader");
  private static final Status NO_LEADER = Status.UNKNOWN.withDescription("election: no leader");
  private static final Status NO_LEADER_KEY =
      Status.UNKNOWN.withDescription("\"leader\" field must be provided");

  /** TTL of the lease granted to a candidate that supplies none, as in etcd. */
  private static final long OWN_LEASE_TTL_SECONDS = 60;

  private final Function<Caller, KeyAccess> keysOf;
  private final ResponseHeaders headers;
  private final OpenStreams openCalls;

  /**
   * @param keysOf gives the key space with a caller's permissions
   */
  public ElectionService(
      Function<Caller, KeyAccess> keysOf, ResponseHeaders headers, OpenStreams openCalls) {
    this.keysOf = keysOf;
    this.headers = headers;
    this.openCalls = openCalls;
  }

  /** Returns the key space with the caller's permissions. */
  private KeyAccess keys() {
    return keysOf.apply(Caller.current());
  }

  @Override
  public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> observer) {
    PendingCall<CampaignResponse> call = longCall(observer);
    KeyAccess keys = keys();
    if (request.getLease() != 0) {
      campaign(keys, request, request.getLease(), call);
    } else {
      CompletableFuture<Void> unused =
          keys.grant(OWN_LEASE_TTL_SECONDS)
              .thenAccept(leaseId -> campaign(keys, request, leaseId, call))
              .whenComplete(call::failedIfNotNull);
    }
  }

  private void campaign(
      KeyAccess keys, CampaignRequest request, long leaseId, PendingCall<CampaignResponse> call) {
    LockWaiter waiter =
        new LockWaiter(
            keys,
            KeyMessages.bytes(request.getName()),
            leaseId,
            KeyMessages.bytes(request.getValue()),
            NOT_LEADER);
    call.onGivenUp(waiter::leave);
    CompletableFuture<Void> unused =
        waiter
            .enter()
            .thenAccept(
                head ->
                    call.send(
                        CampaignResponse.newBuilder()
                            .setHeader(headers.at(head.revision()))
                            .setLeader(
                                LeaderKey.newBuilder()
                                    .setName(request.getName())
                                    .setKey(KeyMessages.field(head.key()))
                                    .setRev(head.createRevision())
                                    .setLease(leaseId))
                            .build(),
                        waiter::release))
            .whenComplete(call::failedIfNotNull);
  }

  @Override
  public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
    PendingCall<ProclaimResponse> call = longCall(observer);
    if (!request.hasLeader()) {
      call.fail(NO_LEADER_KEY);
      return;
    }
    LeaderKey leader = request.getLeader();
    CompletableFuture<Void> unused =
        keys()
            .transact(
                GuardedTransactions.whileCreatedAt(
                    KeyMessages.bytes(leader.getKey()),
                    leader.getRev(),
                    leader.getLease(),
                    KeyMessages.bytes(request.getValue())))
            .thenAccept(
                outcome -> {
                  if (outcome.result().succeeded()) {
                    call.send(
                        ProclaimResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build());
                  } else {
                    call.fail(NOT_LEADER);
                  }
                })
            .whenComplete(call::failedIfNotNull);
  }

  private record Head(long revision, @Nullable VersionedKeyValue leader) {}

  @Override
  public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
    PendingCall<LeaderResponse> call = longCall(observer);
    LockQueue queue = LockQueue.named(KeyMessages.bytes(request.getName()));
    CompletableFuture<Void> unused =
        keys()
            .read(
                queue.range(),
                view -> new Head(view.revision(), queue.first(view, view.revision())))
            .thenAccept(
                head -> {
                  if (head.leader() == null) {
                    call.fail(NO_LEADER);
                  } else {
                    call.send(answer(head.leader(), head.revision()));
                  }
                })
            .whenComplete(call::failedIfNotNull);
  }

  @Override
  public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
    new ObserveStream((ServerCallStreamObserver<LeaderResponse>) observer)
        .begin(keys(), KeyMessages.bytes(request.getName()));
  }

  /**
   * One client's observation. A client that reads slowly misses values that were replaced
   * meanwhile, never the newest.
   */
  private final class ObserveStream implements OpenStreams.OpenStream, ElectionObserver.Listener {
    private final ServerCallStreamObserver<LeaderResponse> stream;
    private final SerializedWriter<LeaderResponse> sender;
    private final AnswerShare share = AnswerShare.current();
    private final AtomicReference<@Nullable LeaderResponse> unsent = new AtomicReference<>();
    private volatile @Nullable ElectionObserver observation;

    ObserveStream(ServerCallStreamObserver<LeaderResponse> stream) {
      this.stream = stream;
      this.sender = new SerializedWriter<>(stream);
    }

    void begin(KeyAccess keys, ByteArray name) {
      ElectionObserver begun = new ElectionObserver(keys, name, this);
      observation = begun;
      stream.setOnCancelHandler(this::end);
      stream.setOnCloseHandler(this::end);
      stream.setOnReadyHandler(this::sendUnsent);
      openCalls.add(this, RequireLeader.isRequired());
      begun.begin();
    }

    @Override
    public void leads(VersionedKeyValue first, long revision) {
      unsent.set(answer(first, revision));
      sendUnsent();
    }

    private synchronized void sendUnsent() {
      LeaderResponse newest = unsent.get();
      if (newest != null
          && stream.isReady()
          && share.reserveNext(newest.getSerializedSize(), this::sendUnsent)) {
        unsent.compareAndSet(newest, null);
        sender.send(newest);
      }
    }

    @Override
    public void failed(Throwable cause) {
      end();
      sender.fail(PendingCall.statusOf(cause));
    }

    @Override
    public void cut(EtcdError why) {
      end();
      sender.fail(why.status());
    }

    private void end() {
      openCalls.remove(this);
      ElectionObserver current = observation;
      if (current != null) {
        current.close();
      }
    }
  }

  @Override
  public void resign(ResignRequest request, StreamObserver<ResignResponse> observer) {
    PendingCall<ResignResponse> call = longCall(observer);
    if (!request.hasLeader()) {
      call.fail(NO_LEADER_KEY);
      return;
    }
    LeaderKey leader = request.getLeader();
    CompletableFuture<Void> unused =
        keys()
            .transact(
                GuardedTransactions.leaving(KeyMessages.bytes(leader.getKey()), leader.getRev()))
            .thenAccept(
                outcome ->
                    call.send(
                        ResignResponse.newBuilder()
                            .setHeader(headers.at(outcome.revision()))
                            .build()))
            .whenComplete(call::failedIfNotNull);
  }

  private LeaderResponse answer(VersionedKeyValue leader, long revision) {
    return LeaderResponse.newBuilder()
        .setHeader(headers.at(revision))
        .setKv(KeyValueMessage.of(leader))
        .build();
  }

  private <T> PendingCall<T> longCall(StreamObserver<T> observer) {
    return new PendingCall<>((ServerCallStreamObserver<T>) observer, openCalls);
  }
}
