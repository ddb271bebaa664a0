package io.leasehold.server.auth;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.ReportOnlyRequest;
import io.leasehold.api.v1.ReportOnlyResponse;
import io.leasehold.api.v1.RightsGrpc;
import io.leasehold.api.v1.RightsStatusRequest;
import io.leasehold.api.v1.RightsStatusResponse;
import io.leasehold.api.v1.RightsStatusResponse.Mode;
import io.leasehold.api.v1.SetLimitRequest;
import io.leasehold.api.v1.SetLimitResponse;
import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.AuthState;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.time.RandomSource;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.UnaryAnswer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the auth calls that etcd lacks: enabling dry-run mode, and setting limits on users and key
 * prefixes. Runs on event loops.
 */
public final class RightsService extends RightsGrpc.RightsImplBase {
  private final Supplier<AuthState> auth;
  private final AuthChangeHandler changes;
  private final ResponseHeaders headers;
  private final RandomSource random;

  RightsService(
      Supplier<AuthState> auth,
      AuthChangeHandler changes,
      ResponseHeaders headers,
      RandomSource random) {
    this.auth = auth;
    this.changes = changes;
    this.headers = headers;
    this.random = random;
  }

  @Override
  public void reportOnly(ReportOnlyRequest request, StreamObserver<ReportOnlyResponse> observer) {
    changes.change(
        Caller.current(),
        new AuthChange.Enable(AuthMode.REPORT_ONLY, AuthService.newTokenKey(random)),
        new UnaryAnswer<>(observer),
        header -> ReportOnlyResponse.newBuilder().setHeader(header).build());
  }

  @Override
  public void status(RightsStatusRequest request, StreamObserver<RightsStatusResponse> observer) {
    AuthState state = auth.get();
    RightsStatusResponse.Builder response =
        RightsStatusResponse.newBuilder()
            .setHeader(headers.current())
            .setMode(
                switch (state.mode()) {
                  case OFF -> Mode.OFF;
                  case REPORT_ONLY -> Mode.REPORT_ONLY;
                  case ON -> Mode.ON;
                });
    state.limits().forEach(limit -> response.addLimits(message(limit)));
    new UnaryAnswer<>(observer).send(response.build());
  }

  @Override
  public void setLimit(SetLimitRequest request, StreamObserver<SetLimitResponse> observer) {
    UnaryAnswer<SetLimitResponse> answer = new UnaryAnswer<>(observer);
    Limit.Kind kind = kind(request.getLimit().getKind());
    if (kind == null || request.getLimit().getMost() < 0) {
      answer.refuse(EtcdError.UNKNOWN_LIMIT);
      return;
    }
    ByteArray subject = ByteArray.wrap(request.getLimit().getSubject().toByteArray());
    Caller caller = Caller.current();
    AuthChange change =
        request.getRemove()
            ? new AuthChange.RemoveLimit(kind, subject)
            : new AuthChange.SetLimit(new Limit(kind, subject, request.getLimit().getMost()));
    Runnable propose =
        () ->
            changes.change(
                caller,
                change,
                answer,
                header -> SetLimitResponse.newBuilder().setHeader(header).build());
    if (request.getRemove() || kind == Limit.Kind.PREFIX_KEYS || subject.isEmpty()) {
      propose.run();
    } else {
      changes.requireUser(request.getLimit().getSubject().toStringUtf8(), answer, propose);
    }
  }

  private static Limit.@Nullable Kind kind(io.leasehold.api.v1.Limit.Kind kind) {
    return switch (kind) {
      case USER_LEASES -> Limit.Kind.USER_LEASES;
      case USER_WATCHERS -> Limit.Kind.USER_WATCHERS;
      case USER_REQUESTS -> Limit.Kind.USER_REQUESTS;
      case PREFIX_KEYS -> Limit.Kind.PREFIX_KEYS;
      case KIND_UNSPECIFIED, UNRECOGNIZED -> null;
    };
  }

  private static io.leasehold.api.v1.Limit message(Limit limit) {
    return io.leasehold.api.v1.Limit.newBuilder()
        .setKind(
            switch (limit.kind()) {
              case USER_LEASES -> io.leasehold.api.v1.Limit.Kind.USER_LEASES;
              case USER_WATCHERS -> io.leasehold.api.v1.Limit.Kind.USER_WATCHERS;
              case USER_REQUESTS -> io.leasehold.api.v1.Limit.Kind.USER_REQUESTS;
              case PREFIX_KEYS -> io.leasehold.api.v1.Limit.Kind.PREFIX_KEYS;
            })
        .setSubject(ByteString.copyFrom(limit.subject().array()))
        .setMost(limit.most())
        .build();
  }
}
