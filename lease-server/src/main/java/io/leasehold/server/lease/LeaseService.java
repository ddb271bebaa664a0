package io.leasehold.server.lease;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveRequest;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.LeaseIds;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RevokeCause;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.lease.TtlBounds;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.RequireLeader;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.config.ServiceSettings;
import io.leasehold.server.forward.LeaseLister;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.ReadAdmission;
import io.leasehold.server.keys.ReadCall;
import io.leasehold.server.memory.AnswerShare;
import io.leasehold.server.memory.ReadTurn;
import io.leasehold.server.metrics.ServerMetrics;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * Serves etcd's Lease service. Checks what can be checked here, and leaves the rest to the router.
 *
 * <p>Runs on event loops; listing all leases, or the keys of one, takes time and runs elsewhere.
 */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
  private static final long MILLIS_PER_SECOND = 1000;

  /** The approximate size of a lease on disk. */
  private static final int GRANT_BYTES = 64;

  /** The heap that each lease or key takes in a list, besides the name of a key. */
  private static final long LISTED_BYTES = 48;

  /** The remaining TTL that etcd reports for a lease that does not exist. */
  private static final long NO_LEASE = -1;

  private final AccessChecker access;
  private final RenewalContext renewals;
  private final RequestRouter router;
  private final LeaseLister leases;
  private final TtlBounds ttlBounds;
  private final ResponseHeaders headers;
  private final ServerMetrics metrics;
  private final Executor bulkReads;
  private final ReadAdmission admission;
  private final SpaceQuota quota;

  public LeaseService(
      AccessChecker access,
      RenewalContext renewals,
      LeaseLister leases,
      ServiceSettings settings,
      Executor bulkReads,
      ReadAdmission admission,
      SpaceQuota quota) {
    this.access = access;
    this.renewals = renewals;
    this.router = renewals.router();
    this.leases = leases;
    this.ttlBounds = settings.ttlBounds();
    this.headers = renewals.headers();
    this.metrics = renewals.metrics();
    this.bulkReads = bulkReads;
    this.admission = admission;
    this.quota = quota;
  }

  @Override
  public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
    UnaryAnswer<LeaseGrantResponse> answer = new GrantAnswer(observer);
    long ttlMillis = ttlBounds.effectiveMillis(request.getTTL());
    if (ttlMillis == TtlBounds.TOO_LARGE) {
      answer.refuse(EtcdError.LEASE_TTL_TOO_LARGE);
      return;
    }
    if (!quota.takes(GRANT_BYTES)) {
      answer.refuse(EtcdError.NO_SPACE);
      return;
    }
    Reply<Outcome> reply =
        answer.whenApplied(
            outcome -> {
              metrics.granted();
              answer.send(
                  LeaseGrantResponse.newBuilder()
                      .setHeader(headers.current())
                      .setID(((Outcome.Granted) outcome).leaseId())
                      .setTTL(ttlMillis / MILLIS_PER_SECOND)
                      .build());
            });
    ClientIdentity client = Caller.current().identity();
    Description holder = HolderInterceptor.current();
    if (request.getID() == 0) {
      router.grant(client, ttlMillis, holder, reply);
    } else {
      router.propose(client, new Command.Grant(request.getID(), ttlMillis, holder), reply);
    }
  }

  /** Answers a grant, and counts refusals and failures. */
  private final class GrantAnswer extends UnaryAnswer<LeaseGrantResponse> {
    GrantAnswer(StreamObserver<LeaseGrantResponse> observer) {
      super(observer);
    }

    @Override
    public void sendError(Status status) {
      metrics.grantRefused();
      super.sendError(status);
    }
  }

  @Override
  public void leaseRevoke(
      LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
    UnaryAnswer<LeaseRevokeResponse> answer = new UnaryAnswer<>(observer);
    Caller caller = Caller.current();
    if (access.isOn()) {
      revokeIfAllowed(caller, request.getID(), false, answer);
    } else {
      revoke(caller, request.getID(), answer);
    }
  }

  /**
   * Rejects an unauthorized revoke locally if possible, since a revoke in the log delays the
   * lease's renewals. This member may lag, so a denial is rechecked.
   */
  private void revokeIfAllowed(
      Caller caller,
      long leaseId,
      boolean isBehindBarrier,
      UnaryAnswer<LeaseRevokeResponse> answer) {
    admission
        .reads()
        .check(
            view -> {
              EtcdError refusal =
                  access.refusal(
                      caller, List.of(new RequiredPermission.RevokeLease(leaseId)), view);
              if (refusal == null) {
                revoke(caller, leaseId, answer);
              } else if (isBehindBarrier) {
                answer.refuse(refusal);
              } else {
                router.readBarrier(
                    () -> revokeIfAllowed(caller, leaseId, true, answer), answer::failRouting);
              }
            },
            answer::fail);
  }

  private void revoke(Caller caller, long leaseId, UnaryAnswer<LeaseRevokeResponse> answer) {
    router.propose(
        caller.identity(),
        new Command.Revoke(LeaseIds.of(leaseId), RevokeCause.REQUESTED, Command.NOT_FENCED),
        answer.whenApplied(
            outcome -> {
              metrics.revokeAnswered();
              long revision = ((Outcome.Revoked) outcome).revision();
              answer.send(LeaseRevokeResponse.newBuilder().setHeader(headers.at(revision)).build());
            }));
  }

  @Override
  public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
      StreamObserver<LeaseKeepAliveResponse> observer) {
    GrpcKeepAlive stream =
        new GrpcKeepAlive(
            renewals,
            Caller.current(),
            (ServerCallStreamObserver<LeaseKeepAliveResponse>) observer);
    stream.open(RequireLeader.isRequired());
    return stream;
  }

  @Override
  public void leaseTimeToLive(
      LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
    UnaryAnswer<LeaseTimeToLiveResponse> answer = new UnaryAnswer<>(observer);
    Caller caller = Caller.current();
    ReadCall call = new ReadCall(request, answer, AnswerShare.current());
    router.remaining(
        request.getID(),
        answer.then(
            left -> {
              boolean exists = left.remainingMillis() >= 0;
              LeaseTimeToLiveResponse.Builder response =
                  LeaseTimeToLiveResponse.newBuilder()
                      .setHeader(headers.current())
                      .setID(request.getID())
                      .setTTL(exists ? left.remainingMillis() / MILLIS_PER_SECOND : NO_LEASE)
                      .setGrantedTTL(left.ttlMillis() / MILLIS_PER_SECOND);
              if (exists && request.getKeys()) {
                addKeys(caller, call, response, answer);
              } else {
                answer.send(response.build());
              }
            }));
  }

  /** Adds the attached keys, in order, as of everything that was committed by now. */
  private void addKeys(
      Caller caller,
      ReadCall call,
      LeaseTimeToLiveResponse.Builder response,
      UnaryAnswer<LeaseTimeToLiveResponse> answer) {
    router.readBarrier(
        () ->
            admission.read(
                call,
                false,
                (view, turn) -> {
                  List<RequiredPermission> needs =
                      List.of(new RequiredPermission.ReadAttached(response.getID()));
                  EtcdError refusal = access.refusal(caller, needs, view);
                  if (refusal != null) {
                    answer.refuse(refusal);
                    return;
                  }
                  response.clearKeys().setHeader(headers.at(view.revision()));
                  sendKeys(view, turn, call.share(), response, answer);
                }),
        answer::failRouting);
  }

  private static void sendKeys(
      KeyView view,
      ReadTurn turn,
      AnswerShare share,
      LeaseTimeToLiveResponse.Builder response,
      UnaryAnswer<LeaseTimeToLiveResponse> answer) {
    AtomicLong bytes = new AtomicLong();
    view.forEachAttached(
        response.getID(),
        key -> bytes.addAndGet(LISTED_BYTES + key.length()) <= share.answerBytesMax());
    if (bytes.get() > share.answerBytesMax()) {
      answer.refuse(EtcdError.REQUEST_TOO_LARGE);
    } else if (turn.reserveOrWait(bytes.get())) {
      view.forEachAttached(
          response.getID(),
          key -> {
            response.addKeys(KeyMessages.field(key));
            return true;
          });
      answer.send(response.build());
    }
  }

  @Override
  public void leaseLeases(
      LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
    UnaryAnswer<LeaseLeasesResponse> answer = new UnaryAnswer<>(observer);
    Caller caller = Caller.current();
    ReadCall call = new ReadCall(request, answer, AnswerShare.current());
    router.readBarrier(
        () -> {
          if (access.isAdmin(caller)) {
            admission.readOn(bulkReads, call, turn -> sendAllLeases(turn, answer, caller));
          } else {
            admission.read(
                call,
                false,
                (view, turn) ->
                    sendLeases(
                        turn,
                        answer,
                        leaseId ->
                            access.refusal(
                                    caller,
                                    List.of(new RequiredPermission.ViewLease(leaseId)),
                                    view)
                                == null));
          }
        },
        answer::failRouting);
  }

  private void sendAllLeases(
      ReadTurn turn, UnaryAnswer<LeaseLeasesResponse> answer, Caller caller) {
    // The caller may have lost its role while the read waited.
    if (access.isAdmin(caller)) {
      sendLeases(turn, answer, leaseId -> true);
    } else {
      answer.fail(EtcdError.PERMISSION_DENIED);
    }
  }

  /** Sends the leases that a client may see. */
  private void sendLeases(
      ReadTurn turn, UnaryAnswer<LeaseLeasesResponse> answer, LongPredicate isKnown) {
    if (!turn.reserveOrWait(LISTED_BYTES * leases.count())) {
      return;
    }
    LeaseLeasesResponse.Builder response =
        LeaseLeasesResponse.newBuilder().setHeader(headers.current());
    for (long id : leases.byTimeLeft()) {
      if (isKnown.test(id)) {
        response.addLeases(LeaseStatus.newBuilder().setID(id));
      }
    }
    answer.send(response.build());
  }
}
