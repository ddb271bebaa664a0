package io.leasehold.server.guard;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.ClusterGrpc;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.LeadershipGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.api.v1.MembersGrpc;
import io.leasehold.api.v1.RenewalsGrpc;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.api.v3electionpb.ElectionGrpc;
import io.leasehold.api.v3lockpb.LockGrpc;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.KeyRequestPermissions;
import io.leasehold.server.lock.LockMessages;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Defines the permissions that each RPC requires. A call without a rule is refused. Immutable. */
final class RpcRules {
  private static final List<RequiredPermission> NOTHING = List.of();

  /** The permission that every authenticated user has. */
  static final List<RequiredPermission> USER = List.of(RequiredPermission.Level.USER);

  private static final List<RequiredPermission> ADMIN = List.of(RequiredPermission.Level.ADMIN);
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  /** The effect of a call, which determines how it is authorized and audited. */
  enum Kind {
    /** A read-only call that needs no user. An invalid token is ignored, as in etcd. */
    OPEN,
    /** A read-only call. */
    READ,
    /** A call that may change state; it is written to the audit log. */
    CHANGE,
    /** A stream or batch that authorizes each of its requests itself. */
    STREAM,
    /** A renewal stream, which accepts an expired token. */
    RENEWALS
  }

  /**
   * The rule of a call.
   *
   * @param needs the permissions that a request requires; throws {@link IllegalArgumentException}
   *     for a malformed request
   */
  record Rule(Kind kind, Function<Object, List<RequiredPermission>> needs) {}

  private final Map<String, Rule> rules = new HashMap<>();

  RpcRules() {
    keysAndLeases();
    cluster();
    usersAndRoles();
    locksAndElections();
    ownServices();
  }

  /** Returns the rule of a call; null when there is none. */
  @Nullable Rule of(MethodDescriptor<?, ?> method) {
    return rules.get(method.getFullMethodName());
  }

  /**
   * Returns whether a call must not be authorized from the state that a member starts with. A
   * defragmentation may be what a member needs before there can be a leader.
   */
  static boolean waitsForCatchUp(MethodDescriptor<?, ?> method, Rule rule) {
    return rule.kind() == Kind.CHANGE
        && !method
            .getFullMethodName()
            .equals(MaintenanceGrpc.getDefragmentMethod().getFullMethodName());
  }

  /**
   * Returns whether a call streams responses, each of which needs the permissions of the request. A
   * holder is notified of the loss of its lock regardless of permissions.
   */
  static boolean checksEachResponse(MethodDescriptor<?, ?> method, Rule rule) {
    return rule.kind() == Kind.READ
        && !method.getType().serverSendsOneMessage()
        && !method.getFullMethodName().equals(LocksGrpc.getFollowMethod().getFullMethodName());
  }

  /** Returns the rule of a call by its full name. */
  @Nullable Rule named(String fullMethodName) {
    return rules.get(fullMethodName);
  }

  @SuppressWarnings("unchecked") // the rule only receives requests of its own method
  private <Q> void add(
      MethodDescriptor<Q, ?> method, Kind kind, Function<Q, List<RequiredPermission>> needs) {
    rules.put(method.getFullMethodName(), new Rule(kind, request -> needs.apply((Q) request)));
  }

  private void add(MethodDescriptor<?, ?> method, Kind kind, List<RequiredPermission> needs) {
    rules.put(method.getFullMethodName(), new Rule(kind, request -> needs));
  }

  private void keysAndLeases() {
    add(KVGrpc.getRangeMethod(), Kind.READ, KeyRequestPermissions::of);
    add(KVGrpc.getRangeStreamMethod(), Kind.READ, KeyRequestPermissions::of);
    add(KVGrpc.getPutMethod(), Kind.CHANGE, KeyRequestPermissions::of);
    add(KVGrpc.getDeleteRangeMethod(), Kind.CHANGE, KeyRequestPermissions::of);
    add(KVGrpc.getTxnMethod(), Kind.CHANGE, KeyRequestPermissions::of);
    add(KVGrpc.getCompactMethod(), Kind.CHANGE, ADMIN);
    add(WatchGrpc.getWatchMethod(), Kind.STREAM, RpcRules::toWatch);
    add(LeaseGrpc.getLeaseGrantMethod(), Kind.CHANGE, USER);
    add(
        LeaseGrpc.getLeaseRevokeMethod(),
        Kind.CHANGE,
        request -> List.of(new RequiredPermission.RevokeLease(request.getID())));
    add(
        LeaseGrpc.getLeaseKeepAliveMethod(),
        Kind.RENEWALS,
        request -> List.of(new RequiredPermission.RenewLease(request.getID())));
    // The service checks the keys in the responses.
    add(LeaseGrpc.getLeaseTimeToLiveMethod(), Kind.READ, USER);
    add(LeaseGrpc.getLeaseLeasesMethod(), Kind.READ, USER);
  }

  private static List<RequiredPermission> toWatch(WatchRequest request) {
    if (!request.hasCreateRequest()) {
      return NOTHING;
    }
    WatchCreateRequest create = request.getCreateRequest();
    ByteString key = create.getKey().isEmpty() ? FIRST_KEY : create.getKey();
    return toRead(KeyMessages.range(key, create.getRangeEnd()));
  }

  private static List<RequiredPermission> toRead(KeyBounds range) {
    return List.of(new RequiredPermission.Keys(Verb.READ, range));
  }

  private void cluster() {
    add(ClusterGrpc.getMemberListMethod(), Kind.READ, USER);
    add(ClusterGrpc.getMemberAddMethod(), Kind.CHANGE, ADMIN);
    add(ClusterGrpc.getMemberRemoveMethod(), Kind.CHANGE, ADMIN);
    add(ClusterGrpc.getMemberUpdateMethod(), Kind.CHANGE, ADMIN);
    add(ClusterGrpc.getMemberPromoteMethod(), Kind.CHANGE, ADMIN);
    add(MaintenanceGrpc.getStatusMethod(), Kind.READ, USER);
    add(
        MaintenanceGrpc.getAlarmMethod(),
        Kind.CHANGE,
        request -> request.getAction() == AlarmRequest.AlarmAction.GET ? USER : ADMIN);
    add(MaintenanceGrpc.getDefragmentMethod(), Kind.CHANGE, ADMIN);
    add(MaintenanceGrpc.getHashMethod(), Kind.READ, ADMIN);
    add(MaintenanceGrpc.getHashKVMethod(), Kind.READ, ADMIN);
    add(MaintenanceGrpc.getSnapshotMethod(), Kind.READ, ADMIN);
    add(MaintenanceGrpc.getMoveLeaderMethod(), Kind.CHANGE, ADMIN);
    add(MaintenanceGrpc.getDowngradeMethod(), Kind.CHANGE, ADMIN);
  }

  private void usersAndRoles() {
    add(AuthGrpc.getAuthenticateMethod(), Kind.OPEN, NOTHING);
    add(AuthGrpc.getAuthStatusMethod(), Kind.OPEN, NOTHING);
    add(AuthGrpc.getAuthEnableMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getAuthDisableMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getUserAddMethod(), Kind.CHANGE, ADMIN);
    add(
        AuthGrpc.getUserGetMethod(),
        Kind.READ,
        request -> List.of(new RequiredPermission.ReadUser(request.getName())));
    add(AuthGrpc.getUserListMethod(), Kind.READ, ADMIN);
    add(AuthGrpc.getUserDeleteMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getUserChangePasswordMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getUserGrantRoleMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getUserRevokeRoleMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getRoleAddMethod(), Kind.CHANGE, ADMIN);
    add(
        AuthGrpc.getRoleGetMethod(),
        Kind.READ,
        request -> List.of(new RequiredPermission.ReadRole(request.getRole())));
    add(AuthGrpc.getRoleListMethod(), Kind.READ, ADMIN);
    add(AuthGrpc.getRoleDeleteMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getRoleGrantPermissionMethod(), Kind.CHANGE, ADMIN);
    add(AuthGrpc.getRoleRevokePermissionMethod(), Kind.CHANGE, ADMIN);
  }

  private void locksAndElections() {
    add(LocksGrpc.getAcquireMethod(), Kind.CHANGE, LockMessages::permissions);
    add(
        LocksGrpc.getReleaseMethod(),
        Kind.CHANGE,
        request -> KeyRequestPermissions.readAndWrite(request.getKey()));
    // The log checks the right to revoke, which a deadline needs.
    add(
        LocksGrpc.getHandOverMethod(),
        Kind.CHANGE,
        request ->
            KeyRequestPermissions.readAndWrite(KeyRequestPermissions.below(request.getName())));
    // The streams authorize each key.
    add(LocksGrpc.getFollowMethod(), Kind.READ, USER);
    add(LocksGrpc.getExchangeMethod(), Kind.STREAM, NOTHING);
    add(LocksGrpc.getBatchMethod(), Kind.STREAM, NOTHING);
    add(
        LockGrpc.getLockMethod(),
        Kind.CHANGE,
        request ->
            KeyRequestPermissions.readAndWrite(KeyRequestPermissions.below(request.getName())));
    add(
        LockGrpc.getUnlockMethod(),
        Kind.CHANGE,
        request -> KeyRequestPermissions.readAndWrite(request.getKey()));
    add(
        ElectionGrpc.getCampaignMethod(),
        Kind.CHANGE,
        request ->
            KeyRequestPermissions.readAndWrite(KeyRequestPermissions.below(request.getName())));
    add(
        ElectionGrpc.getProclaimMethod(),
        Kind.CHANGE,
        request -> KeyRequestPermissions.readAndWrite(request.getLeader().getKey()));
    add(
        ElectionGrpc.getResignMethod(),
        Kind.CHANGE,
        request -> KeyRequestPermissions.readAndWrite(request.getLeader().getKey()));
    add(
        ElectionGrpc.getLeaderMethod(),
        Kind.READ,
        request -> toRead(KeyRequestPermissions.below(request.getName())));
    add(
        ElectionGrpc.getObserveMethod(),
        Kind.READ,
        request -> toRead(KeyRequestPermissions.below(request.getName())));
  }

  @SuppressWarnings("deprecation") // older clients know only the older reflection
  private void ownServices() {
    add(MembersGrpc.getVersionMethod(), Kind.OPEN, NOTHING);
    add(MembersGrpc.getLogMethod(), Kind.READ, USER);
    add(MembersGrpc.getReplaceMethod(), Kind.CHANGE, ADMIN);
    add(MembersGrpc.getForceAddMethod(), Kind.CHANGE, ADMIN);
    add(MembersGrpc.getForceRemoveMethod(), Kind.CHANGE, ADMIN);
    // The stream authorizes each lease of a message.
    add(RenewalsGrpc.getRenewBatchMethod(), Kind.RENEWALS, NOTHING);
    // Responses are limited to the keys that the user may read.
    add(InsightGrpc.getWhyMethod(), Kind.READ, USER);
    add(InsightGrpc.getHoldsMethod(), Kind.READ, USER);
    add(InsightGrpc.getEndingSoonMethod(), Kind.READ, USER);
    add(InsightGrpc.getEventsMethod(), Kind.READ, USER);
    add(InsightGrpc.getExamineMethod(), Kind.READ, ADMIN);
    add(InsightGrpc.getOverviewMethod(), Kind.READ, USER);
    add(InsightGrpc.getExpiryLoadMethod(), Kind.READ, USER);
    add(
        InsightGrpc.getPartitionsMethod(),
        Kind.READ,
        request ->
            request.getName().isEmpty()
                ? USER
                : toRead(KeyRequestPermissions.below(request.getNameBytes())));
    add(LeadershipGrpc.getTransferMethod(), Kind.CHANGE, ADMIN);
    add(RightsGrpc.getReportOnlyMethod(), Kind.CHANGE, ADMIN);
    add(RightsGrpc.getStatusMethod(), Kind.READ, ADMIN);
    add(RightsGrpc.getSetLimitMethod(), Kind.CHANGE, ADMIN);
    add(HealthGrpc.getCheckMethod(), Kind.OPEN, NOTHING);
    add(HealthGrpc.getWatchMethod(), Kind.OPEN, NOTHING);
    add(
        io.grpc.reflection.v1.ServerReflectionGrpc.getServerReflectionInfoMethod(),
        Kind.OPEN,
        NOTHING);
    add(
        io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod(),
        Kind.OPEN,
        NOTHING);
  }
}
