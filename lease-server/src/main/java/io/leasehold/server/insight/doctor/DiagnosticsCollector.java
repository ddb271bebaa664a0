package io.leasehold.server.insight.doctor;

import io.grpc.stub.StreamObserver;
import io.leasehold.api.v1.ExamineResponse;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.proto.v1.FactsRequest;
import io.leasehold.raft.proto.v1.FactsResponse;
import io.leasehold.server.call.UnaryObserver;
import io.leasehold.server.insight.peers.PeerFanOut;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a cluster diagnosis: collects diagnostic data from all members twice, to compare their clock
 * rates. Any thread.
 */
public final class DiagnosticsCollector {
  /**
   * Measured start to start, so that the examination ends within 3 s even if a member does not
   * respond.
   */
  private static final long BETWEEN_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

  private static final int ELECTIONS_PER_LEASE = 3;

  private final MemberDiagnostics own;
  private final PeerFanOut peers;
  private final ScheduledExecutorService timer;

  public DiagnosticsCollector(
      MemberDiagnostics own, PeerFanOut peers, ScheduledExecutorService timer) {

    this.own = own;
    this.peers = peers;
    this.timer = timer;
  }

  /** A member's answer, with when it was requested and received by this member's clocks. */
  record Report(FactsResponse facts, long sentNanos, long nanos, long millis) {
    /**
     * Returns by what fraction its clock ran faster than this one, beyond what delays can explain.
     */
    double driftSince(Report earlier) {
      long there = facts.getClockNanos() - earlier.facts.getClockNanos();
      long shortest = sentNanos - earlier.nanos;
      long longest = nanos - earlier.sentNanos;
      long here = Math.max(shortest, Math.min(there, longest));
      return (double) (there - here) / here;
    }
  }

  /**
   * Examines the cluster, which takes two seconds.
   *
   * @param done called once, on any thread
   */
  public void examine(Consumer<ExamineResponse.Builder> done) {
    long secondAt = own.leaseClock().nanoTime() + BETWEEN_NANOS;
    ask(
        first -> {
          var unused =
              timer.schedule(
                  () -> ask(second -> done.accept(compare(first, second).response())),
                  secondAt - own.leaseClock().nanoTime(),
                  TimeUnit.NANOSECONDS);
        });
  }

  private void ask(Consumer<PeerFanOut.Answers<Report>> done) {
    peers.<Report>ask(
        (stub, observer) -> stub.facts(FactsRequest.getDefaultInstance(), noting(observer)), done);
  }

  private StreamObserver<FactsResponse> noting(StreamObserver<Report> observer) {
    long sentNanos = own.leaseClock().nanoTime();
    return new UnaryObserver<>(
        facts ->
            observer.onNext(
                new Report(
                    facts, sentNanos, own.leaseClock().nanoTime(), own.wallClock().millis())),
        observer::onCompleted);
  }

  private ClusterDiagnosis compare(
      PeerFanOut.Answers<Report> first, PeerFanOut.Answers<Report> second) {
    Map<String, FactsResponse> facts = new TreeMap<>(Map.of(peers.ownName(), own.now()));
    Map<String, Double> rates = new TreeMap<>();
    Map<String, Long> offsets = new TreeMap<>();
    Map<String, Report> before = new HashMap<>(first.byMember());
    second
        .byMember()
        .forEach(
            (member, told) -> {
              facts.put(member, told.facts());
              offsets.put(member, told.facts().getWallMillis() - told.millis());
              Report earlier = before.get(member);
              if (earlier != null) {
                rates.put(member, told.driftSince(earlier));
              }
            });
    ReplicatedLog log = own.replica().log();
    ReplicatedState state = own.replica().state();
    List<String> alarms =
        state.alarms().stream().map(alarm -> alarm.alarm().name()).distinct().toList();
    return new ClusterDiagnosis(
        peers.ownName(),
        facts,
        rates,
        offsets,
        second.silent(),
        own.members().list().stream().filter(member -> member.name().isEmpty()).toList(),
        log.voters(),
        log.leadership().leader() != null,
        alarms,
        shortLeases(state));
  }

  private long shortLeases(ReplicatedState state) {
    long shortMillis = ELECTIONS_PER_LEASE * (long) own.config().engine().electionTimeoutMillis();
    long[] count = {0};
    state.leases().forEach(lease -> count[0] += lease.ttlMillis() < shortMillis ? 1 : 0);
    return count[0];
  }
}
