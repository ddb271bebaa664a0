package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeCallCredentials;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.AuthenticateResponse;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.api.incarnation.IncarnationPin;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.protocol.LockProtocol.Listener;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Logs a user in and adds the token to all requests. Refreshes the token at half its lifetime,
 * while requests keep using the old one.
 *
 * <p>A rotating password may be missing or wrong for a while, so its failures count as an outage
 * once a login has succeeded. Any thread; nothing blocks, except the source of such a password on
 * gRPC's executor for blocking work.
 */
public final class Login {
  /** Marks a request that is sent without a token. */
  static final CallOptions.Key<Boolean> IS_ANONYMOUS =
      CallOptions.Key.createWithDefault("anonymous", false);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** The token's lifetime in milliseconds, which etcd does not send. */
  private static final Metadata.Key<String> TOKEN_TTL =
      Metadata.Key.of("leasehold-token-ttl-ms", Metadata.ASCII_STRING_MARSHALLER);

  /** As etcd has it, unless its operator chose otherwise. */
  private static final long TTL_UNTOLD_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /** Interval for checking again whether auth is enabled. */
  private static final long NOT_ASKED_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private static final String NOT_ENABLED = "etcdserver: authentication is not enabled";
  private static final String WRONG_PASSWORD = "etcdserver: authentication failed";
  private static final String BLOCKED = "leasehold: too many wrong passwords";
  private static final String VOID = "etcdserver: invalid auth token";
  private static final String NO_USER = "etcdserver: user name is empty";

  /** Also returned for a request without a token, if the client's certificate names a user. */
  private static final String DENIED = "etcdserver: permission denied";

  /** A member's message when it ends the streams of clients that have not logged in. */
  private static final String LOG_IN_NOW = "leasehold: rights are checked from now on";

  /**
   * Holds the result of a login.
   *
   * @param text null while auth is disabled
   * @param renewNanos when to log in again
   */
  private record Token(@Nullable String text, long renewNanos) {}

  private final Transport.User user;
  private final MonotonicClock clock;
  private final SilenceLimit silence = new SilenceLimit(ANSWER_MAX);
  private volatile @Nullable Token token;
  private volatile boolean hasLoggedIn;

  /** Counts the tokens that members have rejected, as they do after a change of the password. */
  private final AtomicLong voidTokens = new AtomicLong();

  Login(Transport.User user, MonotonicClock clock) {
    this.user = user;
    this.clock = clock;
  }

  /**
   * Returns the interceptor that adds the token to requests to one member.
   *
   * @param pin names the incarnation in each login, so that a stranger refuses it as a stranger
   */
  ClientInterceptor atMember(IncarnationPin pin) {
    return new Member(pin);
  }

  private synchronized void forget(Token refused) {
    if (refused.equals(token)) {
      token = null;
      voidTokens.incrementAndGet();
    }
  }

  /** Keeps a token that could not be refreshed, and briefly postpones the next attempt. */
  private synchronized void postpone(@Nullable Token kept) {
    if (kept != null && kept.equals(token)) {
      token = new Token(kept.text, clock.nanoTime() + PAUSE_AFTER_FAILURE_NANOS);
    }
  }

  private boolean awaitsRotation() {
    return user.isRotating() && hasLoggedIn;
  }

  /** Logs in at one member, once for all requests that wait for it. */
  private final class Member implements ClientInterceptor {
    private final IncarnationPin pin;
    private @Nullable CompletableFuture<Token> underWay;

    /* Only the login that is under way uses these. */
    private volatile @Nullable RefusedPassword refused;
    private volatile long seenVoidTokens;

    Member(IncarnationPin pin) {
      this.pin = pin;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel channel) {
      if (options.getOption(IS_ANONYMOUS)) {
        return channel.newCall(method, options);
      }
      Credentials credentials = new Credentials(this, channel);
      CallCredentials earlier = options.getCredentials();
      CallCredentials all =
          earlier == null ? credentials : new CompositeCallCredentials(earlier, credentials);
      return new CallWithToken<>(
          channel.newCall(method, options.withCallCredentials(all)), credentials);
    }

    CompletableFuture<Token> token(Channel channel, Executor blocking) {
      Token known = token;
      if (known == null) {
        return logIn(channel, blocking);
      }
      if (clock.nanoTime() - known.renewNanos >= 0) {
        logIn(channel, blocking);
      }
      return CompletableFuture.completedFuture(known);
    }

    @CanIgnoreReturnValue
    private CompletableFuture<Token> logIn(Channel channel, Executor blocking) {
      CompletableFuture<Token> result = new CompletableFuture<>();
      synchronized (this) {
        CompletableFuture<Token> before = underWay;
        if (before != null && !before.isDone()) {
          return before;
        }
        underWay = result;
      }
      Token known = token;
      Executor reader = user.isRotating() ? blocking : Runnable::run;
      var unused =
          CompletableFuture.supplyAsync(
                  () -> Objects.requireNonNull(user.password().get(), "it is null"), reader)
              .thenAccept(password -> send(channel, password, known, result))
              .exceptionally(
                  failure -> {
                    fail(unreadable(CallFutures.unwrapped(failure)), known, result);
                    return null;
                  });
      return result;
    }

    private Status unreadable(Throwable cause) {
      String text =
          "no password for user "
              + user.name()
              + ": "
              + Objects.requireNonNullElse(cause.getMessage(), cause);
      return awaitsRotation()
          ? Failures.loginPostponed(text)
          : Status.UNAUTHENTICATED.withDescription(text).withCause(cause);
    }

    private void send(
        Channel channel, String password, @Nullable Token known, CompletableFuture<Token> result) {
      long nowVoid = voidTokens.get();
      if (seenVoidTokens != nowVoid) {
        seenVoidTokens = nowVoid;
        refused = null;
      }
      RefusedPassword last = refused;
      if (last != null && last.holdsBack(password, clock.nanoTime())) {
        fail(last.status(), known, result);
        return;
      }
      ClientCall<AuthenticateRequest, AuthenticateResponse> call =
          channel.newCall(
              AuthGrpc.getAuthenticateMethod(),
              CallOptions.DEFAULT.withDeadlineAfter(silence.nanos(), TimeUnit.NANOSECONDS));
      call.start(
          new Answer(this, password, known, result), IncarnationHeaders.expecting(pin.expected()));
      call.request(2);
      call.sendMessage(
          AuthenticateRequest.newBuilder().setName(user.name()).setPassword(password).build());
      call.halfClose();
    }
  }

  private void fail(Status why, @Nullable Token kept, CompletableFuture<Token> result) {
    postpone(kept);
    result.completeExceptionally(why.asException());
  }

  /** Receives the result of a login. */
  private final class Answer extends ClientCall.Listener<AuthenticateResponse> {
    private final Member member;
    private final String password;
    private final @Nullable Token before;
    private final CompletableFuture<Token> result;
    private final long sentNanos = clock.nanoTime();
    private long ttlMillis = TTL_UNTOLD_MILLIS;
    private @Nullable String text;

    Answer(
        Member member, String password, @Nullable Token before, CompletableFuture<Token> result) {
      this.member = member;
      this.password = password;
      this.before = before;
      this.result = result;
    }

    @Override
    public void onHeaders(Metadata headers) {
      String told = headers.get(TOKEN_TTL);
      if (told != null) {
        try {
          ttlMillis = Long.parseLong(told);
        } catch (NumberFormatException e) {
          ttlMillis = TTL_UNTOLD_MILLIS;
        }
      }
    }

    @Override
    public void onMessage(AuthenticateResponse answer) {
      text = answer.getToken();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.isOk() && text != null) {
        has(new Token(text, sentNanos + TimeUnit.MILLISECONDS.toNanos(ttlMillis) / 2));
      } else if (NOT_ENABLED.equals(status.getDescription())
          || status.getCode() == Status.Code.UNIMPLEMENTED) {
        has(new Token(null, sentNanos + NOT_ASKED_NANOS));
      } else if (awaitsRotation() && isRefusedPassword(status)) {
        Status outage = Failures.loginPostponed(Failures.text(status));
        member.refused = RefusedPassword.after(member.refused, password, outage, clock.nanoTime());
        fail(outage, before, result);
      } else {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
          silence.exceeded();
        }
        fail(refusal(status), before, result);
      }
    }

    private static boolean isRefusedPassword(Status status) {
      String text = Failures.text(status);
      return text.startsWith(WRONG_PASSWORD) || text.startsWith(BLOCKED);
    }

    private void has(Token found) {
      silence.respondedAfter(clock.nanoTime() - sentNanos);
      token = found;
      hasLoggedIn = true;
      result.complete(found);
    }

    /** Returns a status with one of the codes that gRPC accepts from call credentials. */
    private static Status refusal(Status status) {
      return switch (status.getCode()) {
        case UNAVAILABLE, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, CANCELLED, UNKNOWN -> status;
        case OK -> Status.UNAVAILABLE.withDescription("the member ended the login unanswered");
        default -> Status.UNAUTHENTICATED.withDescription(status.getDescription());
      };
    }
  }

  /** Adds the token to one request as soon as it is available. */
  private static final class Credentials extends CallCredentials {
    private final Member member;
    private final Channel channel;
    private volatile @Nullable Token used;

    Credentials(Member member, Channel channel) {
      this.member = member;
      this.channel = channel;
    }

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      var unused =
          member
              .token(channel, executor)
              .whenComplete(
                  (found, failure) -> {
                    if (found == null) {
                      applier.fail(Status.fromThrowable(failure));
                      return;
                    }
                    used = found;
                    Metadata headers = new Metadata();
                    if (found.text != null) {
                      headers.put(TOKEN, found.text);
                    }
                    applier.apply(headers);
                  });
    }
  }

  /** Wraps a request so that an invalid token causes a retryable failure. */
  private final class CallWithToken<Q, A> extends SimpleForwardingClientCall<Q, A> {
    private final Credentials credentials;

    CallWithToken(ClientCall<Q, A> call, Credentials credentials) {
      super(call);
      this.credentials = credentials;
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
      super.start(
          new SimpleForwardingClientCallListener<A>(listener) {
            private boolean isLoggedOut;

            @Override
            public void onMessage(A message) {
              Token used = credentials.used;
              if (used != null && needsLogin(message, used)) {
                isLoggedOut = true;
                forget(used);
                CallWithToken.this.cancel("the member wants a login", null);
              } else {
                super.onMessage(message);
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              super.onClose(isLoggedOut ? Failures.loggedOut() : judged(status), trailers);
            }
          },
          headers);
    }

    /** Members reject a watch with a message, because its stream may carry other watches. */
    private static boolean needsLogin(Object message, Token used) {
      if (!(message instanceof WatchResponse answer) || !answer.getCanceled()) {
        return false;
      }
      String reason = answer.getCancelReason();
      return used.text == null
          ? reason.contains(NO_USER) || reason.contains(DENIED)
          : reason.contains(VOID);
    }

    private Status judged(Status status) {
      Token used = credentials.used;
      String description = status.getDescription();
      if (used == null || description == null) {
        return status;
      }
      if (description.startsWith(LOG_IN_NOW)) {
        forget(used);
        return status;
      }
      boolean isVoid =
          used.text == null
              ? description.equals(NO_USER) || description.equals(DENIED)
              : description.equals(VOID);
      if (!isVoid) {
        return status;
      }
      forget(used);
      return Failures.loggedOut();
    }
  }
}
