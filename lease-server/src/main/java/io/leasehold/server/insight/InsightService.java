package io.leasehold.server.insight;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.EventsRequest;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.ExamineRequest;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.api.v1.ExamineResponse.Finding;
import io.leasehold.api.v1.ExpiryLoadRequest;
import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.api.v1.HoldsRequest;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.api.v1.OverviewRequest;
import io.leasehold.api.v1.OverviewResponse;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.api.v1.PartitionsResponse;
import io.leasehold.api.v1.WhyRequest;
import io.leasehold.api.v1.WhyResponse;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.Caller;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.ExceptionInterceptor;
import io.leasehold.server.call.OpenStreams;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.SerializedWriter;
import io.leasehold.server.call.UnaryAnswer;
import io.leasehold.server.insight.doctor.DiagnosticsCollector;
import io.leasehold.server.insight.doctor.OverviewCollector;
import io.leasehold.server.insight.events.EventSink;
import io.leasehold.server.insight.events.EventStreams;
import io.leasehold.server.insight.holders.HolderQueries;
import io.leasehold.server.insight.holders.Visibility;
import io.leasehold.server.route.LocalReaders;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Serves the gRPC calls with which operators query lock holders, lease events and cluster health.
 * Runs on event loops.
 */
public final class InsightService extends InsightGrpc.InsightImplBase {
  private static final Status TOO_MANY =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "leasehold: too many clients are following events on this member; use another member");

  private final HolderQueries holders;
  private final EventStreams events;
  private final LocalReaders localReaders;
  private final DiagnosticsCollector doctor;
  private final OverviewCollector overview;
  private final AccessChecker access;
  private final ResponseHeaders headers;
  private final OpenStreams openStreams;

  public InsightService(
      HolderQueries holders,
      EventStreams events,
      LocalReaders localReaders,
      DiagnosticsCollector doctor,
      OverviewCollector overview,
      AccessChecker access,
      ResponseHeaders headers,
      OpenStreams openStreams) {
    this.holders = holders;
    this.events = events;
    this.localReaders = localReaders;
    this.doctor = doctor;
    this.overview = overview;
    this.access = access;
    this.headers = headers;
    this.openStreams = openStreams;
  }

  @Override
  public void why(WhyRequest request, StreamObserver<WhyResponse> observer) {
    UnaryAnswer<WhyResponse> answer = new UnaryAnswer<>(observer);
    ZoneId zone;
    try {
      zone = request.getTimeZone().isEmpty() ? ZoneOffset.UTC : ZoneId.of(request.getTimeZone());
    } catch (DateTimeException e) {
      answer.sendError(
          Status.INVALID_ARGUMENT.withDescription(
              "leasehold: unknown time zone: " + request.getTimeZone()));
      return;
    }
    holders.why(
        visibility(),
        request,
        zone,
        response -> answer.send(response.setHeader(headers.current()).build()),
        answer::sendError);
  }

  @Override
  public void holds(HoldsRequest request, StreamObserver<HoldsResponse> observer) {
    UnaryAnswer<HoldsResponse> answer = new UnaryAnswer<>(observer);
    holders.holds(
        visibility(),
        request,
        response -> answer.send(response.setHeader(headers.current()).build()),
        answer::fail);
  }

  @Override
  public void partitions(PartitionsRequest request, StreamObserver<PartitionsResponse> observer) {
    UnaryAnswer<PartitionsResponse> answer = new UnaryAnswer<>(observer);
    holders.partitions(
        visibility(),
        request,
        response -> answer.send(response.setHeader(headers.current()).build()),
        answer::fail);
  }

  @Override
  public void endingSoon(EndingSoonRequest request, StreamObserver<EndingSoonResponse> observer) {
    UnaryAnswer<EndingSoonResponse> answer = new UnaryAnswer<>(observer);
    holders.endingSoon(
        visibility(),
        request,
        response -> answer.send(response.setHeader(headers.current()).build()),
        answer::fail);
  }

  @Override
  public void examine(ExamineRequest request, StreamObserver<ExamineResponse> observer) {
    UnaryAnswer<ExamineResponse> answer = new UnaryAnswer<>(observer);
    Visibility visibility = visibility();
    doctor.examine(
        cluster ->
            holders.blockedLocks(
                visibility,
                locks ->
                    answer.send(
                        bySeverity(cluster.mergeFrom(locks))
                            .setHeader(headers.current())
                            .build())));
  }

  private static ExamineResponse.Builder bySeverity(ExamineResponse.Builder response) {
    List<Finding> findings = new ArrayList<>(response.getFindingsList());
    findings.sort(Comparator.comparing(Finding::getSeverity).reversed());
    return response.clearFindings().addAllFindings(findings);
  }

  @Override
  public void overview(OverviewRequest request, StreamObserver<OverviewResponse> observer) {
    UnaryAnswer<OverviewResponse> answer = new UnaryAnswer<>(observer);
    overview.describe(
        Caller.current(), response -> answer.send(response.setHeader(headers.current()).build()));
  }

  @Override
  public void expiryLoad(ExpiryLoadRequest request, StreamObserver<ExpiryLoadResponse> observer) {
    UnaryAnswer<ExpiryLoadResponse> answer = new UnaryAnswer<>(observer);
    holders.expiryLoad(response -> answer.send(response.setHeader(headers.current()).build()));
  }

  @Override
  public void events(EventsRequest request, StreamObserver<EventsResponse> observer) {
    EventCall call =
        new EventCall((ServerCallStreamObserver<EventsResponse>) observer, request.getUntilNow());
    Visibility visibility = visibility();
    openStreams.add(call, false);
    localReaders.whenCurrent(
        () -> {
          if (!events.follow(request, visibility, call)) {
            call.end(TOO_MANY);
          }
        });
  }

  private Visibility visibility() {
    return new Visibility(access, Caller.current());
  }

  /** Sends events to one client, as fast as it reads. */
  private final class EventCall implements EventSink, OpenStreams.OpenStream {
    private final ServerCallStreamObserver<EventsResponse> call;
    private final SerializedWriter<EventsResponse> sender;
    private final boolean isUntilNow;
    private volatile boolean isClosed;

    EventCall(ServerCallStreamObserver<EventsResponse> call, boolean isUntilNow) {
      this.isUntilNow = isUntilNow;
      this.call = call;
      this.sender = new SerializedWriter<>(call);
      call.setOnCancelHandler(this::closed);
      call.setOnCloseHandler(this::closed);
    }

    private void closed() {
      isClosed = true;
      openStreams.remove(this);
    }

    @Override
    public boolean isReady() {
      return call.isReady();
    }

    @Override
    public void send(EventsResponse events) {
      sender.send(events);
    }

    @Override
    public void failed() {
      end(ExceptionInterceptor.INTERNAL);
    }

    @Override
    public void caughtUp() {
      if (isUntilNow) {
        sender.complete();
        closed();
      }
    }

    @Override
    public boolean isClosed() {
      return isClosed;
    }

    void end(Status status) {
      sender.fail(status);
      closed();
    }

    @Override
    public void cut(EtcdError why) {
      end(why.status());
    }
  }
}
