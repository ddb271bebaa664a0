package io.leasehold.cli.wire;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.incarnation.ClusterIncarnation;
import io.leasehold.api.incarnation.IncarnationReport;
import io.leasehold.api.incarnation.IncarnationSurvey;
import io.leasehold.client.internal.grpc.CallFailure;
import io.leasehold.client.internal.grpc.Calls;
import io.leasehold.client.internal.grpc.Endpoint;
import io.leasehold.client.internal.grpc.ExpiringPut;
import io.leasehold.client.internal.grpc.Failures;
import io.leasehold.client.internal.grpc.Headers;
import io.leasehold.client.internal.grpc.HolderHeaders;
import io.leasehold.client.internal.grpc.IncarnationProbe;
import io.leasehold.client.internal.grpc.Platform;
import io.leasehold.client.internal.grpc.Transport;
import io.leasehold.client.internal.time.SecureLeaseIds;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a command's requests through the client's {@link Transport}, and words their failures for
 * the command line. Any thread; calls block until the response.
 */
public final class FailoverClient implements AutoCloseable {
  /** Whether a request may be made twice. */
  public enum Repeat {
    SAFE,
    NEVER
  }

  /** Limits how long a member that is down delays a change, once another member has answered. */
  private static final Duration STRAGGLERS_MAX = Duration.ofMillis(500);

  final Transport transport;
  private final WireSettings settings;
  private volatile boolean isOneCluster;

  public FailoverClient(WireSettings settings) {
    this.settings = settings;
    WireSettings.Login login = settings.login();
    transport =
        new Transport(
            Platform.system("leasectl", settings.tls(), settings.dialTimeout()),
            new Transport.Settings(
                settings.endpoints().stream().map(EndpointList::address).toList(),
                login == null ? null : login.ofTransport(),
                settings.commandTimeout(),
                true),
            HolderHeaders.NONE);
  }

  /**
   * Sends a request to any member of the command's incarnation.
   *
   * @throws WireException if it was rejected, timed out, or its outcome is unknown
   */
  public <Q, A> A call(MethodDescriptor<Q, A> method, Q request, Repeat repeat)
      throws InterruptedException {
    if (repeat == Repeat.NEVER) {
      requireOneCluster();
    }
    Calls.Repeat how = repeat == Repeat.SAFE ? Calls.Repeat.READ : Calls.Repeat.NEVER;
    return await(transport.calls().send(method, request, how, this::exception));
  }

  /**
   * Writes a key that expires after a TTL, as the client libraries do.
   *
   * @throws WireException as {@link #call} does
   */
  public PutResponse put(PutRequest request, Duration ttl) throws InterruptedException {
    requireOneCluster();
    return await(
        new ExpiringPut(transport.calls(), request, ttl, new SecureLeaseIds(), this::exception)
            .start());
  }

  private WireException exception(CallFailure failure) {
    Status status = failure.status();
    String verb = Failures.isInOwnWords(status) ? "could serve the request" : "responded";
    return switch (failure.kind()) {
      case REFUSED -> WireException.of(status);
      case IN_DOUBT ->
          exception("the request may or may not have taken effect: ", failure.address(), status);
      case TIMED_OUT, TIMED_OUT_IN_DOUBT ->
          exception(
              "no member "
                  + verb
                  + " within "
                  + settings.commandTimeout().toMillis()
                  + " ms; last error from ",
              failure.address(),
              status);
    };
  }

  /** Names the member as the user did. */
  WireException exception(String preface, String address, Status status) {
    String endpoint =
        settings.endpoints().stream()
            .filter(one -> (address + " ").startsWith(EndpointList.address(one) + " "))
            .findFirst()
            .orElse(address);
    return new WireException(
        status.getCode(), preface + endpoint + ": " + WireException.text(status));
  }

  /**
   * Sends a request to one member, without failover.
   *
   * @throws WireException if it failed
   */
  public <Q, A> A callAt(String endpoint, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException {
    return callAt(endpoint, method, request, settings.commandTimeout());
  }

  /** As above, with the given timeout. */
  public <Q, A> A callAt(String endpoint, MethodDescriptor<Q, A> method, Q request, Duration most)
      throws InterruptedException {
    for (boolean isFirst = true; ; isFirst = false) {
      try {
        return await(
            transport
                .calls()
                .callAt(at(endpoint), method, request, most.toNanos(), Status::asRuntimeException));
      } catch (StatusRuntimeException e) {
        if (!isFirst || !Failures.isLoggedOut(e.getStatus())) {
          Status status = e.getStatus();
          throw new WireException(
              status.getCode(),
              StartingMembers.explain(
                  WireException.text(status), List.of(endpoint), settings.tls()),
              status.getCause());
        }
      }
    }
  }

  /**
   * Starts a server-streaming call at one member. Responses are fetched on demand.
   *
   * @param most timeout of the whole stream; null for none
   * @return throws {@link WireException} if the call fails
   */
  public <Q, A> Iterator<A> answers(
      String endpoint, MethodDescriptor<Q, A> method, Q request, @Nullable Duration most) {
    CallOptions options =
        most == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadlineAfter(most);
    return new ResponseIterator<>(
        ClientCalls.blockingServerStreamingCall(at(endpoint).channel(), method, options, request));
  }

  /**
   * Ensures that a change cannot go to the wrong cluster. {@link Repeat#NEVER} implies this check.
   *
   * @throws WireException if the endpoints belong to several clusters that have a leader
   */
  public void requireOneCluster() {
    if (!isOneCluster) {
      Optional<String> conflict = survey(settings.endpoints(), STRAGGLERS_MAX).conflict();
      if (conflict.isPresent()) {
        throw new WireException(Status.Code.FAILED_PRECONDITION, conflict.get());
      }
      isOneCluster = true;
    }
  }

  /**
   * Asks the endpoints for their incarnations, if there are several.
   *
   * @param stragglersMax how long to wait for the other endpoints after the first report
   */
  private IncarnationSurvey survey(List<String> endpoints, Duration stragglersMax) {
    Map<String, CompletableFuture<Optional<IncarnationReport>>> asked = new LinkedHashMap<>();
    if (endpoints.size() > 1) {
      endpoints.forEach(endpoint -> asked.put(endpoint, IncarnationProbe.ask(at(endpoint))));
    }
    CompletableFuture<Void> ended =
        CompletableFuture.allOf(asked.values().toArray(new CompletableFuture<?>[0]));
    Runnable startTimer =
        () -> {
          var unused =
              ended.completeOnTimeout(null, stragglersMax.toMillis(), TimeUnit.MILLISECONDS);
        };
    for (CompletableFuture<Optional<IncarnationReport>> probe : asked.values()) {
      var unused = probe.thenAccept(report -> report.ifPresent(one -> startTimer.run()));
    }
    ended.join();
    Map<String, IncarnationReport> reports = new LinkedHashMap<>();
    asked.forEach(
        (endpoint, probe) ->
            probe.getNow(Optional.empty()).ifPresent(one -> reports.put(endpoint, one)));
    return new IncarnationSurvey(endpoints, reports);
  }

  /** Returns why an endpoint does not belong with the others, for each such endpoint. */
  public Map<String, String> strangers(List<String> endpoints) {
    IncarnationSurvey survey = survey(endpoints, settings.commandTimeout());
    Map<String, String> problems = new LinkedHashMap<>();
    ClusterIncarnation own = survey.prevailing().orElse(null);
    if (own != null) {
      survey
          .strangersTo(own)
          .forEach(
              (endpoint, other) ->
                  problems.put(
                      endpoint,
                      "it belongs to " + other + ", but the other endpoints belong to " + own));
    }
    return problems;
  }

  /** Opens a stream to one member. */
  public <Q, A> ClientCall<Q, A> open(
      String endpoint, MethodDescriptor<Q, A> method, ClientCall.Listener<A> listener) {
    ClientCall<Q, A> call = at(endpoint).channel().newCall(method, CallOptions.DEFAULT);
    call.start(listener, Headers.requireLeader());
    return call;
  }

  public WireSettings settings() {
    return settings;
  }

  private Endpoint at(String endpoint) {
    return transport.endpoints().at(EndpointList.address(endpoint));
  }

  private static <A> A await(CompletableFuture<A> response) throws InterruptedException {
    try {
      return response.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    transport.close();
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
