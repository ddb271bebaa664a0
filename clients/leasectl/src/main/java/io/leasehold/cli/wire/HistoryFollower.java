package io.leasehold.cli.wire;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.leasehold.api.history.HistoryCheckedCall;
import io.leasehold.api.history.HistoryHeaders;
import io.leasehold.api.history.HistoryPin;
import io.leasehold.api.history.HistoryPin.Verdict;
import io.leasehold.api.history.HistoryReport;
import io.leasehold.api.history.HistorySurvey;
import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Confines a command's requests to the history of its first response, and moves to another by the
 * rules of {@link HistoryPin}. Any thread.
 */
public final class HistoryFollower {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Asks one endpoint for its history. */
  interface Probe {
    /** Returns empty if the endpoint gives no report in time. */
    Optional<HistoryReport> ask(String endpoint) throws InterruptedException;
  }

  private final List<String> configured;
  private final Probe probe;
  private final Clocks clocks;
  private final HistoryPin pin = new HistoryPin();
  private final AtomicBoolean hasMetForeign = new AtomicBoolean();

  HistoryFollower(List<String> configured, Probe probe, Clocks clocks) {
    this.configured = configured;
    this.probe = probe;
    this.clocks = clocks;
  }

  /** Returns how often the command has moved to another history. */
  long moves() {
    return pin.moves();
  }

  /** Returns a channel whose calls fail with UNAVAILABLE at a member of another history. */
  Channel confined(Channel channel) {
    return ClientInterceptors.intercept(
        channel,
        new ClientInterceptor() {
          @Override
          public <Q, A> ClientCall<Q, A> interceptCall(
              MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new HistoryCheckedCall<>(
                next.newCall(method, options), pin, foreign -> hasMetForeign.set(true));
          }
        },
        MetadataUtils.newAttachHeadersInterceptor(HistoryHeaders.expecting(pin.expected())));
  }

  /** Surveys the endpoints and moves if it may, provided that a call has met another history. */
  synchronized void follow() throws InterruptedException {
    if (hasMetForeign.getAndSet(false)) {
      while (pin.decide(survey(configured), clocks.nanoTime()) == Verdict.PENDING) {
        clocks.pause(PAUSE);
      }
    }
  }

  /** Returns why an endpoint does not belong with the others, for each such endpoint. */
  public Map<String, String> strangers(List<String> endpoints) throws InterruptedException {
    Map<String, String> problems = new LinkedHashMap<>();
    if (endpoints.size() > 1) {
      HistorySurvey survey = survey(endpoints);
      survey
          .prevailing()
          .ifPresent(
              own ->
                  survey
                      .strangersTo(own)
                      .forEach(
                          (endpoint, other) ->
                              problems.put(
                                  endpoint,
                                  "it belongs to "
                                      + other
                                      + ", but the other endpoints belong to "
                                      + own)));
    }
    return problems;
  }

  private HistorySurvey survey(List<String> endpoints) throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(endpoints.size());
    try {
      Map<String, Future<Optional<HistoryReport>>> asked = new LinkedHashMap<>();
      endpoints.forEach(endpoint -> asked.put(endpoint, threads.submit(() -> probe.ask(endpoint))));
      Map<String, HistoryReport> reports = new LinkedHashMap<>();
      for (var one : asked.entrySet()) {
        one.getValue().get().ifPresent(report -> reports.put(one.getKey(), report));
      }
      return new HistorySurvey(endpoints, reports);
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } finally {
      threads.shutdownNow();
    }
  }
}
