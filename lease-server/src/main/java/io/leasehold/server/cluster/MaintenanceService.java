package io.leasehold.server.cluster;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.etcdserverpb.AlarmMember;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.AlarmType;
import io.leasehold.api.etcdserverpb.DefragmentRequest;
import io.leasehold.api.etcdserverpb.DefragmentResponse;
import io.leasehold.api.etcdserverpb.DowngradeRequest;
import io.leasehold.api.etcdserverpb.DowngradeResponse;
import io.leasehold.api.etcdserverpb.HashKVRequest;
import io.leasehold.api.etcdserverpb.HashKVResponse;
import io.leasehold.api.etcdserverpb.HashRequest;
import io.leasehold.api.etcdserverpb.HashResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.MoveLeaderRequest;
import io.leasehold.api.etcdserverpb.MoveLeaderResponse;
import io.leasehold.api.etcdserverpb.SnapshotRequest;
import io.leasehold.api.etcdserverpb.SnapshotResponse;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.core.command.Alarm;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.key.HistoryHash;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.state.AlarmRecord;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.Replica;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.backup.BackupSender;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.config.Version;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.quota.SpaceQuota;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves etcd's Maintenance service, but refuses downgrades. Runs on event loops; slow work runs on
 * the threads of {@link KeyReads} and {@link BackupSender}, and on the executor.
 */
public final class MaintenanceService extends MaintenanceGrpc.MaintenanceImplBase {
  private static final Pattern VERSION = Pattern.compile("\\d+\\.\\d+(\\.\\d+)?");

  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceService.class);

  /** Shorter than the deadlines of clients that probe members. */
  private static final long REPLAY_MILLIS_MAX = 750;

  private final Replica replica;
  private final RequestRouter router;
  private final KeyReads reads;
  private final SpaceQuota quota;
  private final LongOperations operations;
  private final ResponseHeaders headers;
  private final ToLongFunction<String> memberIds;
  private final BooleanSupplier isLearner;

  /**
   * Lists what serves the calls that take seconds or minutes.
   *
   * @param defragmentations runs them one after the other
   */
  public record LongOperations(
      MoveLeaderHandler transfers, Executor defragmentations, BackupSender backups) {}

  /**
   * @param memberIds ID of the member of that name
   * @param isLearner returns whether this member has no vote
   */
  public MaintenanceService(
      Replica replica,
      RequestRouter router,
      KeyReads reads,
      SpaceQuota quota,
      LongOperations operations,
      ResponseHeaders headers,
      ToLongFunction<String> memberIds,
      BooleanSupplier isLearner) {
    this.replica = replica;
    this.router = router;
    this.reads = reads;
    this.quota = quota;
    this.operations = operations;
    this.headers = headers;
    this.memberIds = memberIds;
    this.isLearner = isLearner;
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
    UnaryAnswer<StatusResponse> answer = new UnaryAnswer<>(observer);
    if (!replica.maintenance().isReplaying()) {
      answer.send(currentStatus());
      return;
    }
    // After a crash, the revision may be below one that this member has reported, or compacted.
    CompletableFuture<Boolean> waited = new CompletableFuture<>();
    var unused =
        waited
            .completeOnTimeout(false, REPLAY_MILLIS_MAX, TimeUnit.MILLISECONDS)
            .thenRun(() -> answer.send(currentStatus()));
    router.readBarrier(() -> waited.complete(true), why -> {});
  }

  private StatusResponse currentStatus() {
    boolean isReplaying = replica.maintenance().isReplaying();
    ReplicaMaintenance.Status status = replica.maintenance().status();
    Leadership leadership = replica.log().leadership();
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(headers.current())
            .setVersion(Version.ETCD)
            .setStorageVersion(Version.ETCD_CLUSTER)
            .setDbSize(status.stateBytes())
            .setDbSizeInUse(quota.bytesInUse(status.stateBytes()))
            .setDbSizeQuota(quota.quotaBytes())
            .setRaftIndex(status.committedIndex())
            .setRaftTerm(leadership.term())
            .setRaftAppliedIndex(status.appliedIndex())
            .setIsLearner(isLearner.getAsBoolean());
    String leader = leadership.leader();
    if (leader == null) {
      response.addErrors(EtcdError.NO_LEADER.text());
    } else {
      response.setLeader(memberIds.applyAsLong(leader));
      if (isReplaying) {
        response.addErrors(
            "leasehold: the member is replaying its log, so its revision may be out of date");
      }
    }
    for (AlarmRecord alarm : replica.state().alarms()) {
      response.addErrors(
          "memberID:"
              + Long.toUnsignedString(alarm.memberId())
              + " alarm:"
              + type(alarm.alarm()).name()
              + " ");
    }
    return response.build();
  }

  @Override
  public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> observer) {
    UnaryAnswer<AlarmResponse> answer = new UnaryAnswer<>(observer);
    switch (request.getAction()) {
      case GET -> listAlarms(request, answer);
      case ACTIVATE, DEACTIVATE -> setAlarm(request, answer);
      case UNRECOGNIZED ->
          answer.sendError(
              Status.INVALID_ARGUMENT.withDescription("leasehold: unknown alarm action"));
    }
  }

  private void listAlarms(AlarmRequest request, UnaryAnswer<AlarmResponse> answer) {
    router.readBarrier(
        () -> {
          AlarmResponse.Builder response = AlarmResponse.newBuilder().setHeader(headers.current());
          for (AlarmRecord alarm : replica.state().alarms()) {
            AlarmType type = type(alarm.alarm());
            boolean isMeant =
                (request.getMemberID() == 0 || request.getMemberID() == alarm.memberId())
                    && (request.getAlarm() == AlarmType.NONE || request.getAlarm() == type);
            if (isMeant) {
              response.addAlarms(
                  AlarmMember.newBuilder().setMemberID(alarm.memberId()).setAlarm(type));
            }
          }
          answer.send(response.build());
        },
        answer::failRouting);
  }

  private void setAlarm(AlarmRequest request, UnaryAnswer<AlarmResponse> answer) {
    boolean isRaised = request.getAction() == AlarmRequest.AlarmAction.ACTIVATE;
    Alarm alarm = alarm(request.getAlarm());
    if (alarm == null) {
      // As in etcd: there is no such alarm, so nothing to do.
      answer.send(AlarmResponse.newBuilder().setHeader(headers.current()).build());
      return;
    }
    long memberId = request.getMemberID();
    if (isRaised && memberId == 0) {
      memberId = headers.current().getMemberId();
    }
    AlarmMember named =
        AlarmMember.newBuilder().setMemberID(memberId).setAlarm(request.getAlarm()).build();
    router.propose(
        Caller.current().identity(),
        new Command.SetAlarm(memberId, alarm, isRaised),
        answer.whenApplied(
            outcome -> {
              AlarmResponse.Builder response =
                  AlarmResponse.newBuilder().setHeader(headers.current());
              boolean isChanged = outcome instanceof Outcome.AlarmSet set && set.changed();
              if (isRaised || isChanged) {
                response.addAlarms(named);
              }
              answer.send(response.build());
            }));
  }

  /**
   * Reclaims the space of everything compacted before this call, regardless of how far background
   * deletion has progressed. Without a leader, covers the compactions known to this member.
   */
  @Override
  public void defragment(DefragmentRequest request, StreamObserver<DefragmentResponse> observer) {
    UnaryAnswer<DefragmentResponse> answer = new UnaryAnswer<>(observer);
    router.readBarrier(() -> defragmentWhenPurged(answer), why -> defragmentWhenPurged(answer));
  }

  private void defragmentWhenPurged(UnaryAnswer<DefragmentResponse> answer) {
    long compactedRevision;
    try (KeyReadTransaction keys = replica.state().openKeys()) {
      compactedRevision = keys.compactedRevision();
    } catch (StateStoreException e) {
      LOG.error("cannot defragment", e);
      answer.fail(EtcdError.FAILED);
      return;
    }
    replica
        .state()
        .whenPurged(
            compactedRevision,
            isPurged -> {
              if (isPurged) {
                operations.defragmentations().execute(() -> defragment(answer));
              } else {
                answer.fail(EtcdError.STOPPED);
              }
            });
  }

  private void defragment(UnaryAnswer<DefragmentResponse> answer) {
    try {
      long before = replica.maintenance().status().stateBytes();
      replica.maintenance().defragment();
      quota.check();
      LOG.info(
          "defragmented the state from {} to {} bytes",
          before,
          replica.maintenance().status().stateBytes());
    } catch (StateStoreException e) {
      LOG.error("defragmentation failed", e);
      answer.fail(EtcdError.FAILED);
      return;
    }
    answer.send(DefragmentResponse.newBuilder().setHeader(headers.withoutRevision()).build());
  }

  @Override
  public void hash(HashRequest request, StreamObserver<HashResponse> observer) {
    new UnaryAnswer<>(observer)
        .send(
            HashResponse.newBuilder()
                .setHeader(headers.current())
                .setHash(folded(replica.state().stateHash()))
                .build());
  }

  /** Returns the hash of the keys at a revision, by default the latest committed one. */
  @Override
  public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> observer) {
    UnaryAnswer<HashKVResponse> answer = new UnaryAnswer<>(observer);
    router.readBarrier(
        () -> reads.read(false, view -> hash(view, request.getRevision(), answer), answer::fail),
        answer::failRouting);
  }

  private void hash(KeyReadTransaction view, long asked, UnaryAnswer<HashKVResponse> answer) {
    long revision = asked <= 0 ? view.revision() : asked;
    if (revision > view.revision()) {
      answer.refuse(EtcdError.FUTURE_REVISION);
    } else if (revision < view.compactedRevision()) {
      answer.refuse(EtcdError.COMPACTED);
    } else {
      HistoryHash hash = view.hash(revision);
      answer.send(
          HashKVResponse.newBuilder()
              .setHeader(headers.at(view.revision()))
              .setHash(hash.hash())
              .setCompactRevision(hash.compactedRevision() == 0 ? -1 : hash.compactedRevision())
              .setHashRevision(hash.revision())
              .build());
    }
  }

  @Override
  public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> observer) {
    UnaryAnswer<MoveLeaderResponse> answer = new UnaryAnswer<>(observer);
    String target = null;
    for (String member : replica.log().voters()) {
      if (memberIds.applyAsLong(member) == request.getTargetID()) {
        target = member;
      }
    }
    if (!replica.log().leadership().isLeader()) {
      answer.refuse(EtcdError.NOT_LEADER);
    } else if (target == null) {
      answer.refuse(EtcdError.BAD_LEADER_TRANSFEREE);
    } else {
      operations
          .transfers()
          .transferTo(
              target,
              isLeading -> {
                if (isLeading) {
                  answer.send(
                      MoveLeaderResponse.newBuilder().setHeader(headers.withoutRevision()).build());
                } else {
                  answer.fail(EtcdError.LEADER_TRANSFER_TIMED_OUT);
                }
              });
    }
  }

  @Override
  public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> observer) {
    operations.backups().send((ServerCallStreamObserver<SnapshotResponse>) observer);
  }

  /** Responds as etcd does to an unsupported downgrade target. */
  @Override
  public void downgrade(DowngradeRequest request, StreamObserver<DowngradeResponse> observer) {
    EtcdError error;
    if (request.getAction() == DowngradeRequest.DowngradeAction.CANCEL) {
      error = EtcdError.NO_DOWNGRADE;
    } else if (VERSION.matcher(request.getVersion()).matches()) {
      error = EtcdError.BAD_DOWNGRADE_TARGET;
    } else {
      error = EtcdError.BAD_DOWNGRADE_FORMAT;
    }
    new UnaryAnswer<>(observer).refuse(error);
  }

  private static AlarmType type(Alarm alarm) {
    return alarm == Alarm.NO_SPACE ? AlarmType.NOSPACE : AlarmType.CORRUPT;
  }

  private static @Nullable Alarm alarm(AlarmType type) {
    return switch (type) {
      case NOSPACE -> Alarm.NO_SPACE;
      case CORRUPT -> Alarm.CORRUPT;
      case NONE, UNRECOGNIZED -> null;
    };
  }

  private static int folded(long hash) {
    return (int) (hash ^ (hash >>> 32));
  }
}
