package io.leasehold.server.guard;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.AlarmRequest;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.guard.RpcRules.Kind;
import java.util.Set;

/**
 * Writes a call's outcome to the audit log if it requested a change, failed authentication or
 * authorization, or exceeded a limit.
 */
final class AuditedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  private static final Set<String> REFUSALS =
      Set.of(
          EtcdError.EMPTY_USER_NAME.text(),
          EtcdError.PERMISSION_DENIED.text(),
          EtcdError.INVALID_TOKEN.text(),
          EtcdError.AUTH_FAILED.text(),
          EtcdError.TOO_MANY_WRONG_PASSWORDS.text(),
          EtcdError.LEASE_LIMIT.text(),
          EtcdError.KEY_LIMIT.text(),
          EtcdError.WATCHER_LIMIT.text(),
          EtcdError.REQUEST_LIMIT.text());

  private final AuditLog log;
  private final Kind kind;
  private volatile Caller caller;
  private volatile boolean isChange;
  private volatile String what = "";
  private volatile long revision;

  AuditedCall(ServerCall<Q, A> call, Caller caller, Kind kind, AuditLog log) {
    super(call);
    this.caller = caller;
    this.kind = kind;
    this.isChange = kind == Kind.CHANGE;
    this.log = log;
  }

  void isFrom(Caller found) {
    caller = found;
  }

  void asks(Object request) {
    what = AuditText.of(request);
    if (request instanceof AlarmRequest alarm
        && alarm.getAction() == AlarmRequest.AlarmAction.GET) {
      isChange = false;
    }
  }

  @Override
  public void sendMessage(A message) {
    revision = AuditText.revisionOf(message);
    super.sendMessage(message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    String told = status.getDescription();
    if (isChange || (told != null && isRefusal(told))) {
      String method = String.valueOf(getMethodDescriptor().getBareMethodName());
      log.add(
          caller, method, what, revision, status.isOk() ? "OK" : status.getCode() + ": " + told);
    }
    super.close(status, trailers);
  }

  /** Refused renewals are already logged per lease. */
  private boolean isRefusal(String told) {
    return REFUSALS.contains(told)
        && !(kind == Kind.RENEWALS && told.equals(EtcdError.PERMISSION_DENIED.text()));
  }
}
