package io.leasehold.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.CompactionRequest;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Decodes the requests in etcd's write-ahead log into steps for an {@link EtcdState}. Refuses a log
 * whose effect depends on permissions or alarms, rather than guess it. Used by one thread.
 */
final class EtcdReplay {
  /* The fields of a request, and of its header. */
  private static final int PUT = 4;
  private static final int DELETE = 5;
  private static final int TXN = 6;
  private static final int COMPACTION = 7;
  private static final int GRANT = 8;
  private static final int REVOKE = 9;
  private static final int ALARM = 10;
  private static final int HEADER = 100;
  private static final int USER = 2;
  private static final int AUTH_REVISION = 3;

  /**
   * IDs, reads, logins, lease checkpoints and versions of the cluster: nothing that is restored.
   */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(1, 2, 3, 11, HEADER, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

  private final EtcdState state;
  private final AuthState auth;
  private final List<Consumer<EtcdState>> steps = new ArrayList<>();
  private boolean hasAlarm;

  /**
   * @param state is told which keys and leases the steps concern
   * @param hasAlarm whether etcd's database has an alarm, under which etcd refuses changes
   */
  EtcdReplay(EtcdState state, AuthState auth, boolean hasAlarm) {
    this.state = state;
    this.auth = auth;
    this.hasAlarm = hasAlarm;
  }

  static BackupException cannotApply(String reason) {
    return new BackupException(
        "etcd's write-ahead log cannot be applied: "
            + reason
            + ". Start etcd, run \"snapshot save\" and restore that file; or use --skip-wal and lose any changes that exist only in the log");
  }

  /** Returns the steps for these requests, in order. */
  List<Consumer<EtcdState>> steps(List<ByteString> requests) throws BackupException {
    try {
      for (ByteString bytes : requests) {
        ProtoFields request = ProtoFields.parse(bytes);
        // Requests of the v2 store, with which members publish their URLs, have no header.
        if (request.numbers().contains(HEADER)) {
          for (int field : request.numbers()) {
            decode(field, request.bytes(field), ProtoFields.parse(request.bytes(HEADER)));
          }
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw cannotApply("it has a request that cannot be read");
    }
    return steps;
  }

  private void decode(int field, ByteString body, ProtoFields header)
      throws BackupException, InvalidProtocolBufferException {
    switch (field) {
      case PUT -> change(RequestOp.newBuilder().setRequestPut(PutRequest.parseFrom(body)), header);
      case DELETE ->
          change(
              RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.parseFrom(body)),
              header);
      case TXN -> change(RequestOp.newBuilder().setRequestTxn(TxnRequest.parseFrom(body)), header);
      case COMPACTION -> {
        long revision = CompactionRequest.parseFrom(body).getRevision();
        steps.add(target -> target.compact(revision));
      }
      case GRANT -> {
        requireNoAlarm();
        LeaseGrantRequest grant = LeaseGrantRequest.parseFrom(body);
        steps.add(target -> target.grant(grant.getID(), grant.getTTL()));
      }
      case REVOKE -> {
        requireCertain(header);
        long lease = LeaseRevokeRequest.parseFrom(body).getID();
        state.needsKeysOf(lease);
        steps.add(target -> target.revoke(lease));
      }
      case ALARM ->
          hasAlarm |= AlarmRequest.parseFrom(body).getAction() == AlarmRequest.AlarmAction.ACTIVATE;
      default -> {
        if (!WITHOUT_EFFECT.contains(field)) {
          throw cannotApply("it contains a user or role change, or a request of an unknown type");
        }
      }
    }
  }

  private void change(RequestOp.Builder builder, ProtoFields header) throws BackupException {
    requireCertain(header);
    RequestOp operation = builder.build();
    state.needsKeysOf(operation);
    steps.add(target -> target.execute(operation));
  }

  private void requireCertain(ProtoFields header) throws BackupException {
    requireNoAlarm();
    if (auth.mode() != AuthMode.ON) {
      return;
    }
    String name = header.bytes(USER).toStringUtf8();
    User user = auth.user(name);
    if (user == null || !user.isAdmin() || header.number(AUTH_REVISION) < auth.revision()) {
      throw cannotApply("it contains a write by user \"" + name + "\" that etcd may have rejected");
    }
  }

  private void requireNoAlarm() throws BackupException {
    if (hasAlarm) {
      throw cannotApply("it contains a write made during an alarm, which etcd may have rejected");
    }
  }
}
