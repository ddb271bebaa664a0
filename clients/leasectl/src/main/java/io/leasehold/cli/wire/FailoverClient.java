package io.leasehold.cli.wire;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.etcdserverpb.AuthGrpc;
import io.leasehold.api.etcdserverpb.AuthenticateRequest;
import io.leasehold.api.etcdserverpb.AuthenticateResponse;
import io.leasehold.api.etcdserverpb.MaintenanceGrpc;
import io.leasehold.api.etcdserverpb.StatusRequest;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.history.HistoryHeaders;
import io.leasehold.api.history.HistoryReport;
import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends each request to the first reachable member. Retries at another only if the request is
 * idempotent or no member can have received it. Any thread; calls block until the response.
 */
public final class FailoverClient implements AutoCloseable {
  /** Whether a request may be made twice. */
  public enum Repeat {
    SAFE,
    NEVER
  }

  /** Timeout of one attempt when there are other members to try. */
  private static final Duration ATTEMPT_MAX = Duration.ofSeconds(3);

  /** Timeout of the question for a member's history. */
  private static final Duration PROBE_MAX = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * Prefixes of members' rejection messages; other errors may come from a connection or a proxy.
   */
  private static final List<String> MEMBER_PREFIXES =
      List.of(
          "etcdserver: ",
          "leasehold: ",
          "grpc: received message larger than max",
          "gRPC message exceeds maximum size");

  private final WireSettings settings;
  private final Clocks clocks;
  private final Channels channels;
  private final HistoryFollower history;

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** A member's response to a login when auth is disabled. */
  private static final String AUTH_IS_OFF = "etcdserver: authentication is not enabled";

  /** The auth token; null before the first login, empty when auth is disabled. */
  private volatile @Nullable String token;

  /** The member that is asked first. */
  private volatile int current;

  public FailoverClient(WireSettings settings, Clocks clocks) {
    this.settings = settings;
    this.clocks = clocks;
    this.channels = new Channels(settings);
    this.history = new HistoryFollower(settings.endpoints(), this::probe, clocks);
  }

  public HistoryFollower history() {
    return history;
  }

  public WireSettings settings() {
    return settings;
  }

  /**
   * Sends a request to any member of the command's history.
   *
   * @throws WireException if it was rejected, timed out, or its outcome is unknown
   */
  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Repeat repeat)
      throws InterruptedException {
    List<String> endpoints = settings.endpoints();
    long deadlineNanos = clocks.nanoTime() + settings.commandTimeout().toNanos();
    Map<String, String> problems = new HashMap<>();
    for (int failures = 1; ; failures++) {
      int asked = current;
      String endpoint = endpoints.get(asked);
      Duration left = Duration.ofNanos(deadlineNanos - clocks.nanoTime());
      boolean isShared = repeat == Repeat.SAFE && endpoints.size() > 1;
      Duration most = isShared && left.compareTo(ATTEMPT_MAX) > 0 ? ATTEMPT_MAX : left;
      Attempt<A> attempt = attempt(history.confined(channels.to(endpoint)), method, request, most);
      Status status = attempt.status;
      if (attempt.answer != null) {
        return attempt.answer;
      }
      boolean isUntouched =
          !attempt.wasSent || isTurnedAway(status) || HistoryHeaders.isRefusal(status);
      boolean isTransient = isTransient(status);
      if (!isTransient && (repeat == Repeat.SAFE || isUntouched || isRefusal(status))) {
        throw WireException.of(status);
      }
      String problem = endpoint + ": " + WireException.text(status);
      if (!attempt.wasSent && status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
        // An attempt without time to connect says less than the one before it.
        problem = problems.getOrDefault(endpoint, problem);
      }
      problems.put(endpoint, problem);
      if (repeat == Repeat.NEVER && !isUntouched) {
        throw new WireException(
            status.getCode(), "the request may or may not have taken effect: " + problem);
      }
      current = (asked + 1) % endpoints.size();
      history.follow();
      boolean wereAllAsked = failures % endpoints.size() == 0;
      Duration pause = wereAllAsked ? PAUSE : Duration.ZERO;
      if (deadlineNanos - clocks.nanoTime() <= pause.toNanos()) {
        throw new WireException(
            status.getCode(),
            (isFromMember(status)
                    ? "no member could serve the request within "
                    : "no member responded within ")
                + settings.commandTimeout().toMillis()
                + " ms; last error from "
                + problem);
      }
      clocks.pause(pause);
    }
  }

  /**
   * Sends a request to one member, without retries.
   *
   * @throws WireException if it failed
   */
  public <Q, A> A callAt(String endpoint, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException {
    return callAt(endpoint, method, request, settings.commandTimeout());
  }

  /** Sends a request to one member, without retries and with the given timeout. */
  public <Q, A> A callAt(String endpoint, MethodDescriptor<Q, A> method, Q request, Duration most)
      throws InterruptedException {
    Attempt<A> attempt = attempt(channels.to(endpoint), method, request, most);
    if (attempt.answer == null) {
      throw WireException.of(attempt.status);
    }
    return attempt.answer;
  }

  /**
   * Starts a server-streaming call at one member. Responses are fetched on demand.
   *
   * @param most timeout of the whole stream; null for none
   * @throws WireException if the call failed; the iterator throws it too
   */
  public <Q, A> Iterator<A> answers(
      String endpoint, MethodDescriptor<Q, A> method, Q request, @Nullable Duration most)
      throws InterruptedException {
    Metadata headers = new Metadata();
    Status loggedIn = logIn(channels.to(endpoint), settings.commandTimeout(), headers);
    if (!loggedIn.isOk()) {
      throw WireException.of(loggedIn);
    }
    CallOptions options =
        most == null
            ? CallOptions.DEFAULT
            : CallOptions.DEFAULT.withDeadlineAfter(most.toNanos(), TimeUnit.NANOSECONDS);
    return new ResponseIterator<>(
        ClientCalls.blockingServerStreamingCall(
            ClientInterceptors.intercept(
                channels.to(endpoint), MetadataUtils.newAttachHeadersInterceptor(headers)),
            method,
            options,
            request));
  }

  /** Returns the member that is asked now. */
  public String currentEndpoint() {
    return settings.endpoints().get(current);
  }

  /** Switches away from a failed member, and to its history if that has replaced the former one. */
  public void leave(String endpoint) throws InterruptedException {
    history.follow();
    List<String> endpoints = settings.endpoints();
    if (endpoints.get(current).equals(endpoint)) {
      current = (current + 1) % endpoints.size();
    }
  }

  /** Opens a stream to a member; a member without a leader ends it. */
  public <Q, A> ClientCall<Q, A> open(
      String endpoint, MethodDescriptor<Q, A> method, ClientCall.Listener<A> listener)
      throws InterruptedException {
    Metadata headers = new Metadata();
    // A stream may be reopened hours later, after the last token has expired.
    token = null;
    Channel channel = history.confined(channels.to(endpoint));
    // If the login fails, the stream reports why.

    Status unused = logIn(channel, settings.commandTimeout(), headers);
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    call.start(listener, headers);
    return call;
  }

  private Optional<HistoryReport> probe(String endpoint) throws InterruptedException {
    Channel channel = channels.to(endpoint);
    StatusRequest request = StatusRequest.getDefaultInstance();
    Attempt<StatusResponse> attempt =
        attempt(
            channel,
            MaintenanceGrpc.getStatusMethod(),
            request,
            PROBE_MAX,
            HistoryHeaders.expecting(HistoryHeaders.NONE));
    Optional<HistoryReport> report = HistoryReport.of(attempt.trailers);
    if (report.isEmpty() && isRefusal(attempt.status)) {
      // A server that ignores the header shows its status to users only.
      attempt = attempt(channel, MaintenanceGrpc.getStatusMethod(), request, PROBE_MAX);
    }
    return attempt.answer == null ? report : Optional.of(HistoryReport.of(attempt.answer));
  }

  /** What became of one attempt. */
  private record Attempt<A>(@Nullable A answer, Status status, Metadata trailers, boolean wasSent) {
    static <A> Attempt<A> unsent(Status status) {
      return new Attempt<>(null, status, new Metadata(), false);
    }
  }

  private <Q, A> Attempt<A> attempt(
      Channel channel, MethodDescriptor<Q, A> method, Q request, Duration most)
      throws InterruptedException {
    Metadata headers = new Metadata();
    Status loggedIn = logIn(channel, most, headers);
    if (!loggedIn.isOk()) {
      return Attempt.unsent(loggedIn);
    }
    Attempt<A> attempt = attempt(channel, method, request, most, headers);
    if (attempt.status.getCode() != Status.Code.UNAUTHENTICATED || !headers.containsKey(TOKEN)) {
      return attempt;
    }
    // The token has expired, and the request had no effect.
    token = null;
    Metadata again = new Metadata();
    loggedIn = logIn(channel, most, again);
    return loggedIn.isOk()
        ? attempt(channel, method, request, most, again)
        : Attempt.unsent(loggedIn);
  }

  /**
   * Adds the user's token to the request headers, logging in on first use.
   *
   * @return OK, or why there is no token
   */
  private Status logIn(Channel channel, Duration most, Metadata headers)
      throws InterruptedException {
    WireSettings.Login login = settings.login();
    if (login == null) {
      return Status.OK;
    }
    String known = token;
    if (known == null) {
      AuthenticateRequest request =
          AuthenticateRequest.newBuilder()
              .setName(login.user())
              .setPassword(login.password())
              .build();
      Attempt<AuthenticateResponse> attempt =
          attempt(channel, AuthGrpc.getAuthenticateMethod(), request, most, new Metadata());
      AuthenticateResponse answer = attempt.answer;
      if (answer == null && !AUTH_IS_OFF.equals(attempt.status.getDescription())) {
        return attempt.status;
      }
      known = answer == null ? "" : answer.getToken();
      token = known;
    }
    if (!known.isEmpty()) {
      headers.put(TOKEN, known);
    }
    return Status.OK;
  }

  private <Q, A> Attempt<A> attempt(
      Channel channel, MethodDescriptor<Q, A> method, Q request, Duration most, Metadata headers)
      throws InterruptedException {
    SendTracer tracer = new SendTracer();
    CompletableFuture<Attempt<A>> result = new CompletableFuture<>();
    ClientCall<Q, A> call =
        channel.newCall(
            method,
            CallOptions.DEFAULT
                .withDeadlineAfter(Math.max(1, most.toNanos()), TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(tracer));
    boolean isUnary = method.getType() == MethodType.UNARY;
    call.start(
        new ClientCall.Listener<A>() {
          private @Nullable A answer;

          @Override
          public void onMessage(A message) {
            answer = message;
            if (!isUnary) {
              // A stream of which one answer is wanted.
              boolean unused =
                  result.complete(new Attempt<>(message, Status.OK, new Metadata(), true));
              call.cancel("answered", null);
            }
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            boolean unused =
                result.complete(
                    new Attempt<>(
                        status.isOk() ? answer : null,
                        status.isOk() && answer == null
                            ? Status.UNAVAILABLE.withDescription(
                                "the call ended without a response")
                            : status,
                        trailers,
                        tracer.wasSent));
          }
        },
        headers);
    call.request(2);
    call.sendMessage(request);
    if (isUnary) {
      call.halfClose();
    }
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      call.cancel("interrupted", e);
      throw e;
    }
  }

  /** Returns whether a member refused a request without effect: it is overloaded, or behind. */
  private static boolean isTurnedAway(Status status) {
    return Set.of(
            "etcdserver: too many requests",
            "leasehold: this member is behind the cluster; use another member",
            "there is no connection available")
        .contains(String.valueOf(status.getDescription()));
  }

  private static boolean isTransient(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, ABORTED, INTERNAL -> true;
      // A connection closed because of its traffic fails all its requests with this status.
      case RESOURCE_EXHAUSTED -> isTurnedAway(status) || !isFromMember(status);
      default -> isTurnedAway(status);
    };
  }

  /** Returns whether the request definitely had no effect. */
  private static boolean isRefusal(Status status) {
    // An unimplemented call cannot have taken effect.
    return isFromMember(status) || status.getCode() == Status.Code.UNIMPLEMENTED;
  }

  private static boolean isFromMember(Status status) {
    String description = status.getDescription();
    return description != null && MEMBER_PREFIXES.stream().anyMatch(description::startsWith);
  }

  @Override
  public void close() {
    channels.close();
  }

  /** Records whether a request was passed to a connection. */
  private static final class SendTracer extends ClientStreamTracer.Factory {
    private volatile boolean wasSent;

    @Override
    public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transportAttributes, Metadata sent) {
          wasSent = true;
        }
      };
    }
  }

  /**
   * Iterates over a stream's responses and converts its failures to {@link WireException}. One
   * thread.
   */
  private record ResponseIterator<A>(Iterator<A> answers) implements Iterator<A> {

    @Override
    public boolean hasNext() {
      try {
        return answers.hasNext();
      } catch (StatusRuntimeException e) {
        throw WireException.of(e.getStatus());
      }
    }

    @Override
    public A next() {
      try {
        return answers.next();
      } catch (StatusRuntimeException e) {
        throw WireException.of(e.getStatus());
      }
    }
  }
}
