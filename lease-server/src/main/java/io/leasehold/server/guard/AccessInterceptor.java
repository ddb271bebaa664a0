package io.leasehold.server.guard;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.v1.LockRequests;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.AuthDryRun;
import io.leasehold.server.auth.Authenticator;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.auth.UserLimiter;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.guard.RpcRules.Kind;
import io.leasehold.server.guard.RpcRules.Rule;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the client of each call, and refuses the call if the request alone shows that a
 * permission is missing. Permissions that depend on leases and keys are checked at read or apply
 * time.
 */
public final class AccessInterceptor implements ServerInterceptor {
  /** The token header, as etcd's clients and its gateway name it. */
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final Logger LOG = LoggerFactory.getLogger(AccessInterceptor.class);

  private final RpcRules rules = new RpcRules();
  private final Authenticator callers;
  private final AccessChecker access;
  private final UserLimiter rates;
  private final AuthDryRun reporter;
  private final @Nullable AuditLog audit;
  private final RequestRouter router;
  private final ServerEventLoops loops;

  /**
   * @param audit null when there is none
   */
  public AccessInterceptor(
      Authenticator callers,
      AccessChecker access,
      UserLimiter rates,
      AuthDryRun reporter,
      @Nullable AuditLog audit,
      RequestRouter router,
      ServerEventLoops loops) {
    this.callers = callers;
    this.access = access;
    this.rates = rates;
    this.reporter = reporter;
    this.audit = audit;
    this.router = router;
    this.loops = loops;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    Rule rule = rules.of(call.getMethodDescriptor());
    if (rule == null) {
      LOG.error(
          "denied {}: the method has no access rule",
          call.getMethodDescriptor().getFullMethodName());
      call.close(EtcdError.PERMISSION_DENIED.status(), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    CallDecisions decisions = new CallDecisions(rule, call, metadata);
    ServerCall<Q, A> checked =
        rule.kind() == Kind.READ
            ? new RecheckedRead<>(call, decisions::isStillAdmitted, decisions::streamRefusal)
            : call;
    return admit(decisions, checked, metadata, next);
  }

  private <Q, A> ServerCall.Listener<Q> admit(
      CallDecisions decisions,
      ServerCall<Q, A> call,
      Metadata metadata,
      ServerCallHandler<Q, A> next) {
    AuditLog log = audit;
    Rule rule = decisions.rule;
    // A member that was replaced starts without users, and would admit any client.
    boolean mustCatchUp =
        !router.hasCaughtUp() && RpcRules.waitsForCatchUp(call.getMethodDescriptor(), rule);
    if (log == null && !mustCatchUp && access.auth().mode() == AuthMode.OFF) {
      Caller found = callers.find(call.getAttributes(), null, false);
      Caller caller = found == null ? Caller.UNKNOWN : found;
      ServerCall.Listener<Q> service =
          Contexts.interceptCall(caller.inContext(Context.current()), call, metadata, next);
      return sendsOneRequest(call)
          ? new ReauthorizedCall<>(service, decisions, caller, call)
          : service;
    }
    ServerCall<Q, A> told = isLogin(call) ? new LoginCall<>(call, callers.tokenTtlMillis()) : call;
    ServerCall<Q, A> heard =
        log == null ? told : new AuditedCall<>(told, Caller.UNKNOWN, rule.kind(), log);
    GuardedCall<Q, A> guarded =
        new GuardedCall<>(decisions, heard, metadata, next, loops.currentOrDirect());
    guarded.begin(mustCatchUp);
    return guarded;
  }

  /**
   * Returns whether a call sends a single request. Request streams are authorized by their service.
   */
  static boolean sendsOneRequest(ServerCall<?, ?> call) {
    return call.getMethodDescriptor().getType().clientSendsOneMessage();
  }

  private static boolean isLogin(ServerCall<?, ?> call) {
    return AuthGrpc.getAuthenticateMethod()
        .getFullMethodName()
        .equals(call.getMethodDescriptor().getFullMethodName());
  }

  private static @Nullable String token(Metadata metadata) {
    String token = metadata.get(TOKEN);
    return token == null ? metadata.get(AUTHORIZATION) : token;
  }

  /** What a caller needed for a request, and the auth revision at which that was checked. */
  private record Check(Caller caller, List<RequiredPermission> needs, long revision) {}

  /** The request that opened a stream of responses. */
  private record Opening(Caller caller, Object request) {}

  /** Authenticates and authorizes one call. */
  private final class CallDecisions implements GuardedCall.Decisions {
    private final Rule rule;
    private final ServerCall<?, ?> call;
    private final Metadata metadata;

    /** The auth revision at which the caller was authenticated. */
    private long recognisedAt;

    /** The last check of the request; null if permissions were not enforced. */
    private volatile @Nullable Check check;

    /** Null unless each response of this call needs the permissions of its request. */
    private volatile @Nullable Opening opening;

    CallDecisions(Rule rule, ServerCall<?, ?> call, Metadata metadata) {
      this.rule = rule;
      this.call = call;
      this.metadata = metadata;
    }

    @Override
    public @Nullable Caller caller() {
      long revision = access.auth().revision();
      Caller found =
          callers.find(call.getAttributes(), token(metadata), rule.kind() == Kind.RENEWALS);
      if (found == null && rule.kind() == Kind.OPEN) {
        found = callers.find(call.getAttributes(), null, false);
      }
      if (found != null) {
        recognisedAt = revision;
      }
      return found;
    }

    @Override
    public @Nullable EtcdError refusal(Caller caller, Object request) {
      if (RpcRules.checksEachResponse(call.getMethodDescriptor(), rule)) {
        opening = new Opening(caller, request);
      }
      AuthState auth = access.auth();
      if (auth.mode() == AuthMode.OFF) {
        return null;
      }
      if (rule.kind() == Kind.STREAM) {
        // Token expiry does not end an open stream, but a password change does at the next watch or
        // lock.
        boolean isTokenVoid =
            (request instanceof LockRequests
                    || (request instanceof WatchRequest watch && watch.hasCreateRequest()))
                && auth.revision() != recognisedAt
                && isTokenVoid();
        return isTokenVoid ? EtcdError.INVALID_TOKEN : null;
      }
      if (rule.kind() == Kind.RENEWALS) {
        // A message may contain no lease for the stream to authorize.
        return caller.user().isEmpty() ? access.refusal(caller, RpcRules.USER) : null;
      }
      List<RequiredPermission> needs;
      try {
        needs = rule.needs().apply(request);
      } catch (IllegalArgumentException e) {
        LOG.debug("a request that its service will refuse", e);
        check = new Check(caller, List.of(), auth.revision());
        return null;
      }
      if (auth.mode() == AuthMode.REPORT_ONLY) {
        reporter.consider(
            caller, String.valueOf(call.getMethodDescriptor().getBareMethodName()), needs);
        return null;
      }
      check = new Check(caller, needs, auth.revision());
      EtcdError refusal = access.refusal(caller, needs);
      if (refusal == null && auth.revision() != recognisedAt && caller() == null) {
        // The call was opened before a change, such as a new password, that invalidated its token.
        return EtcdError.INVALID_TOKEN;
      }
      return refusal == null && !needs.isEmpty() && !rates.request(auth, caller.user())
          ? EtcdError.REQUEST_LIMIT
          : refusal;
    }

    /** Returns whether the present permissions and password allow the request. Any thread. */
    boolean isStillAdmitted() {
      Check last = check;
      if (last == null) {
        return !access.isOn();
      }
      return last.revision() == access.auth().revision()
          || (access.refusal(last.caller(), last.needs()) == null && !isTokenVoid());
    }

    /** Returns why a stream may send no further response; null if it may. Any thread. */
    @Nullable EtcdError streamRefusal() {
      Opening opened = opening;
      return opened == null || !access.isOn()
          ? null
          : access.refusal(opened.caller(), rule.needs().apply(opened.request()));
    }

    /** Returns whether the user is gone or has a new password; expiry does not count. */
    private boolean isTokenVoid() {
      return callers.find(call.getAttributes(), token(metadata), true) == null;
    }

    @Override
    public void whenCaughtUp(Runnable passed, Consumer<EtcdError> failed) {
      router.readBarrier(passed, failure -> failed.accept(EtcdError.of(failure)));
    }
  }
}
