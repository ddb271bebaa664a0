package io.leasehold.server.lock;

import io.grpc.Status;
import io.leasehold.api.v1.LockStatus;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.User;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.PendingCall;
import io.leasehold.server.keys.KeyMessages;
import io.leasehold.server.keys.KeyRequestPermissions;
import io.leasehold.server.watch.WatchAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the permissions and limits of one stream's user, and audits its requests. Any thread. */
final class StreamGuard {
  private final WatchAccess permissions;
  private final Caller caller;
  private final KeyAccess keys;

  StreamGuard(LockContext context, Caller caller) {
    this.permissions = context.permissions();
    this.caller = caller;
    this.keys = context.keysOf().apply(caller);
  }

  /** Returns why the client must log in again; null if it need not. */
  @Nullable EtcdError refusalOfTheUser() {
    AccessChecker access = permissions.access();
    if (!access.isOn()) {
      return null;
    } else if (caller.user().isEmpty()) {
      return access.refusal(caller, List.of(RequiredPermission.Level.USER));
    }
    // The user of a certificate that has none is refused by the log.
    return caller.userId() != User.NO_ID && caller.userIn(access.auth()) == null
        ? EtcdError.INVALID_TOKEN
        : null;
  }

  /** Does what the interceptor does for a unary call. */
  void authorize(
      LockAnswer answer,
      String request,
      Supplier<List<RequiredPermission>> needs,
      Runnable allowed) {
    AuthState auth = permissions.access().auth();
    if (auth.mode() == AuthMode.REPORT_ONLY) {
      permissions.reporter().consider(caller, request, needs.get());
    }
    if (auth.mode() == AuthMode.ON && !permissions.rates().request(auth, caller.user())) {
      answer.fail(LockStatus.newBuilder(), EtcdError.REQUEST_LIMIT.status());
    } else if (auth.mode() != AuthMode.ON
        || permissions.access().refusal(caller, needs.get()) == null) {
      allowed.run();
    } else {
      // This member may lack a permission that was just granted.
      var unused =
          keys.read(
                  view ->
                      Optional.ofNullable(permissions.access().refusal(caller, needs.get()))
                          .map(EtcdError::status))
              .exceptionally(
                  failure -> Optional.of(PendingCall.statusOf(PendingCall.cause(failure))))
              .thenAccept(
                  refusal ->
                      refusal.ifPresentOrElse(
                          why -> answer.fail(LockStatus.newBuilder(), why), allowed));
    }
  }

  void audit(String request, Supplier<String> what, long revision, Status result) {
    AuditLog audit = permissions.audit();
    if (audit != null) {
      String outcome = result.isOk() ? "OK" : result.getCode() + ": " + result.getDescription();
      audit.add(caller, request, what.get(), revision, outcome);
    }
  }

  /** Reports a followed key that permissions would refuse, if they are not enforced yet. */
  void considerFollow(ByteArray key) {
    if (permissions.access().auth().mode() == AuthMode.REPORT_ONLY) {
      permissions
          .reporter()
          .consider(
              caller,
              "Follow",
              List.of(new RequiredPermission.Keys(Verb.READ, KeyBounds.single(key))));
    }
  }

  /**
   * A lock that the user may acquire does not count: following it again needs no more than that
   * did.
   */
  boolean countsAsWatcher(ByteArray key) {
    AccessChecker access = permissions.access();
    return access.isOn()
        && (LockMessages.leaseOf(key) == 0
            || access.refusal(caller, KeyRequestPermissions.readAndWrite(KeyMessages.field(key)))
                != null);
  }

  /** Counts a followed key until {@link #watcherEnded}; returns false if it is one too many. */
  boolean addWatcher() {
    return permissions.rates().watcher(permissions.access().auth(), caller.user());
  }

  void watcherEnded() {
    permissions.rates().watchersEnded(caller.user(), 1);
  }
}
