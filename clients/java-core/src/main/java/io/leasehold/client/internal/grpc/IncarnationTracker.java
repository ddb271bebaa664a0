package io.leasehold.client.internal.grpc;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.leasehold.api.incarnation.ClusterIncarnation;
import io.leasehold.api.incarnation.IncarnationHeaders;
import io.leasehold.api.incarnation.IncarnationPin;
import io.leasehold.api.incarnation.IncarnationPin.Verdict;
import io.leasehold.api.incarnation.IncarnationReport;
import io.leasehold.api.incarnation.IncarnationSurvey;
import io.leasehold.client.internal.Owner;
import io.leasehold.client.internal.time.MonotonicClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the incarnation that a client follows, and surveys the endpoints when one of them has
 * another.
 *
 * <p>A new client with several endpoints surveys them before its first request. {@link
 * IncarnationPin} has the rules. Any thread; surveys run on the owner thread, one at a time.
 */
public final class IncarnationTracker {
  private static final Logger LOG = LoggerFactory.getLogger(IncarnationTracker.class);

  /** How long a survey waits for the other endpoints after the first report. */
  private static final Duration STRAGGLERS_MAX = Duration.ofSeconds(1);

  /** A survey takes at most this fraction of the timeout of a request that waits for it. */
  private static final int SHARE_OF_TIMEOUT = 4;

  /** The pause between two surveys. */
  private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos();

  private final Owner owner;
  private final MonotonicClock clock;
  private final long stragglersNanos;
  private final boolean surveysFirst;
  private final IncarnationPin pin = new IncarnationPin();
  private final Set<Runnable> listeners = Collections.synchronizedSet(new LinkedHashSet<>());

  /**
   * The endpoints that had another incarnation when last heard, by address. They get no requests.
   */
  private final Map<String, ClusterIncarnation> strangers = new ConcurrentHashMap<>();

  private volatile @Nullable Endpoints endpoints;

  /** The result of the survey that runs or is planned. */
  @GuardedBy("this")
  private @Nullable CompletableFuture<Status> surveying;

  @GuardedBy("this")
  private long nextSurveyNanos;

  IncarnationTracker(Platform platform, Transport.Settings settings) {
    this.owner = platform.owner();
    this.clock = platform.clock();
    this.surveysFirst = !settings.isCommand();
    Duration share = settings.requestTimeout().dividedBy(SHARE_OF_TIMEOUT);
    this.stragglersNanos = (share.compareTo(STRAGGLERS_MAX) < 0 ? share : STRAGGLERS_MAX).toNanos();
    this.nextSurveyNanos = clock.nanoTime();
  }

  /** Sets the endpoints to survey. Must be called before the first request. */
  void track(Endpoints all) {
    endpoints = all;
  }

  private Endpoints endpoints() {
    return Objects.requireNonNull(endpoints, "the tracker has no endpoints");
  }

  IncarnationPin pin() {
    return pin;
  }

  /**
   * Returns the number of moves so far, which identifies the current incarnation. If it is the same
   * before a request and after its response, the response is of that incarnation.
   */
  public long moves() {
    return pin.moves();
  }

  /**
   * Adds a listener that runs on the owner thread, before it handles a response of a new
   * incarnation.
   */
  public void addListener(Runnable listener) {
    listeners.add(listener);
  }

  public void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  /** Returns OK once a request may be sent to an endpoint, or else the request's failure. */
  CompletableFuture<Status> admit(String address) {
    if (surveysFirst && pin.own().isEmpty() && endpoints().size() > 1) {
      return survey().thenApply(status -> status.isOk() ? check(address) : status);
    }
    return CompletableFuture.completedFuture(check(address));
  }

  private Status check(String address) {
    ClusterIncarnation foreign = strangers.get(address);
    if (foreign == null) {
      return Status.OK;
    }
    // The member may have joined the client's incarnation since, or the client may have to move.
    survey();
    return IncarnationHeaders.refusal(foreign);
  }

  /** Notes that an endpoint has answered with another incarnation. */
  void met(String address, ClusterIncarnation foreign) {
    noteStranger(address, foreign);
    survey();
  }

  /** Moves to the incarnation whose revision is lower than one seen before. On the owner thread. */
  public void revisionFell(long fromRevision, long toRevision) {
    LOG.warn(
        "the cluster's revision has fallen from {} to {}, so the cluster was restored or set up again;"
            + " the client checks its leases, locks and watches",
        fromRevision,
        toRevision);
    pin.moveUnderSameName();
    List.copyOf(listeners).forEach(Runnable::run);
  }

  /**
   * Looks for a stranger after a failed login, which precedes the member's check of the
   * incarnation.
   */
  void loginFailed() {
    if ((surveysFirst || pin.own().isPresent()) && endpoints().size() > 1) {
      survey();
    }
  }

  private void noteStranger(String address, ClusterIncarnation foreign) {
    if (!foreign.equals(strangers.put(address, foreign))) {
      LOG.warn(
          "{} belongs to {}, and this client to {}", address, foreign, pin.own().orElseThrow());
    }
  }

  /** Plans a survey, unless there is one. Its result is OK unless a new client cannot choose. */
  @CanIgnoreReturnValue
  private synchronized CompletableFuture<Status> survey() {
    CompletableFuture<Status> result = surveying;
    if (result == null) {
      result = new CompletableFuture<>();
      surveying = result;
      owner.executeAt(nextSurveyNanos, () -> new Round().start());
    }
    return result;
  }

  /** Releases the requests that wait for a survey. Call it once the owner thread has stopped. */
  public void close() {
    endSurvey(Status.UNAVAILABLE.withDescription("the client is closed"));
  }

  private void endSurvey(Status status) {
    CompletableFuture<Status> result;
    synchronized (this) {
      result = surveying;
      surveying = null;
      nextSurveyNanos = clock.nanoTime() + PAUSE_NANOS;
    }
    if (result != null) {
      result.complete(status);
    }
  }

  private void conclude(IncarnationSurvey survey) {
    Optional<ClusterIncarnation> before = pin.own();
    Verdict verdict = pin.decide(survey, clock.nanoTime());
    Optional<ClusterIncarnation> own = pin.own();
    if (own.isPresent()) {
      Map<String, ClusterIncarnation> found = survey.strangersTo(own.get());
      strangers.keySet().retainAll(found.keySet());
      found.forEach(this::noteStranger);
    }
    if (verdict == Verdict.MOVED) {
      LOG.warn(
          "the client moves from {} to {}, and checks its leases, locks and watches",
          before.orElseThrow(),
          own.orElseThrow());
      List.copyOf(listeners).forEach(Runnable::run);
    }
    if (verdict == Verdict.MOVED || verdict == Verdict.CONFIRMED) {
      endpoints().disconnectUnused();
    }
    endSurvey(own.isEmpty() && survey.isDivided() ? undecided(survey) : Status.OK);
    if (verdict == Verdict.PENDING) {
      survey();
    }
  }

  /** Returns the failure of a new client's requests while it cannot choose among incarnations. */
  private static Status undecided(IncarnationSurvey survey) {
    return survey
        .conflict()
        .map(Status.FAILED_PRECONDITION::withDescription)
        .orElse(
            Status.UNAVAILABLE.withDescription(
                "the endpoints belong to different clusters, and one may be electing its leader"));
  }

  /** Collects the reports of one survey. Confined to the owner thread. */
  private final class Round {
    private final List<Endpoint> asked = new ArrayList<>();
    private final Map<Endpoint, IncarnationReport> reports = new HashMap<>();
    private int unanswered;
    private boolean isOver;

    /** Asks the endpoints that were not asked yet. */
    void start() {
      for (Endpoint endpoint : endpoints().known()) {
        if (!asked.contains(endpoint)) {
          asked.add(endpoint);
          unanswered++;
          var unused =
              IncarnationProbe.ask(endpoint)
                  .thenAcceptAsync(report -> heard(endpoint, report), owner);
        }
      }
    }

    private void heard(Endpoint endpoint, Optional<IncarnationReport> report) {
      if (isOver) {
        return;
      }
      unanswered--;
      if (report.isPresent() && reports.isEmpty()) {
        owner.executeAt(clock.nanoTime() + stragglersNanos, this::end);
      }
      report.ifPresent(one -> reports.put(endpoint, one));
      // A host name may have resolved to further members.
      start();
      if (unanswered == 0) {
        end();
      }
    }

    private void end() {
      if (isOver) {
        return;
      }
      isOver = true;
      Map<String, IncarnationReport> ordered = new LinkedHashMap<>();
      asked.stream()
          .filter(reports::containsKey)
          .forEach(one -> ordered.put(one.address(), reports.get(one)));
      conclude(
          new IncarnationSurvey(
              endpoints().all().stream().map(Endpoint::address).toList(), ordered));
    }
  }
}
