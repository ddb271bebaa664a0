package io.leasehold.bench.scenario;

import static java.util.Objects.requireNonNullElse;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.leasehold.api.etcdserverpb.LeaseGrantRequest;
import io.leasehold.bench.cluster.BenchCluster;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.cluster.BenchMember;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.etcd.Tickets;
import io.leasehold.bench.etcd.UnaryLane;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Lane;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.measure.CpuUse;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import io.leasehold.bench.wire.LoadEventLoops;
import io.leasehold.bench.wire.Method;
import io.leasehold.bench.wire.ReconnectingLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Phaser;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives a running scenario its cluster, connections, leases and measurement helpers. Confined to
 * the scenario's thread.
 */
public final class Bench implements AutoCloseable {
  /** Time for JIT compilation of new code paths; etcd gets the same time. */
  private static final int WARM_UP_SECONDS = 10;

  /** Freshly started members must JIT-compile everything, on few CPUs. */
  private static final int FIRST_WARM_UP_SECONDS = 30;

  private static final int SECONDS = 10;
  private static final Duration IDLE = Duration.ofSeconds(3);
  private static final int CONNECT_SECONDS_MAX = 10;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(30);
  private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Enough requests to keep the log busy without long queueing. */
  private static final int PREPARE_IN_FLIGHT = 512;

  private static final int PREPARE_CONNECTIONS = 4;

  /** As long as a run may take, so that prepared leases never expire. */
  static final long LONG_TTL_SECONDS = 86_400;

  /** Distinguishes lease ranges, including from those of earlier invocations. */
  private static final int RUN = ThreadLocalRandom.current().nextInt();

  private static final AtomicInteger RANGES = new AtomicInteger();

  private final Scenario scenario;
  private final BenchCluster cluster;
  private final LoadEventLoops loops;
  private final LoadOptions options;
  private final boolean isFirst;
  private final BenchProgress progress;
  private final @Nullable Phaser together;
  private final List<ReconnectingLink> links = new ArrayList<>();
  private int nextLoop;

  /**
   * @param isFirst whether the members have just started
   * @param together shared with a bench that measures another cluster at the same time
   */
  public Bench(
      Scenario scenario,
      BenchCluster cluster,
      LoadEventLoops loops,
      LoadOptions options,
      boolean isFirst,
      BenchProgress progress,
      @Nullable Phaser together) {
    this.together = together;
    this.scenario = scenario;
    this.cluster = cluster;
    this.loops = loops;
    this.options = options;
    this.isFirst = isFirst;
    this.progress = progress;
  }

  String scenario() {
    return scenario.name();
  }

  public BenchCluster cluster() {
    return cluster;
  }

  BenchProgress progress() {
    return progress;
  }

  int seconds(int byDefault) {
    return requireNonNullElse(options.seconds, byDefault);
  }

  int warmUpSeconds() {
    return isFirst
        ? requireNonNullElse(options.firstWarmUpSeconds, warmUpSeconds(FIRST_WARM_UP_SECONDS))
        : warmUpSeconds(WARM_UP_SECONDS);
  }

  int warmUpSeconds(int byDefault) {
    return requireNonNullElse(options.warmUpSeconds, byDefault);
  }

  int leases(int byDefault) {
    return requireNonNullElse(options.leases, byDefault);
  }

  /** Opens connections to members, which close with the bench. */
  List<ReconnectingLink> links(Route byDefault, int count) throws InterruptedException {
    return links(members(byDefault), count);
  }

  /** Returns the members that clients connect to. */
  List<BenchMember> members(Route byDefault) {
    return requireNonNullElse(options.route, byDefault).members(cluster);
  }

  /** Opens connections to certain members, in turn. */
  List<ReconnectingLink> links(List<BenchMember> members, int count) throws InterruptedException {
    List<CompletableFuture<ReconnectingLink>> opening = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      opening.add(open(nextLoop(), members.get(i % members.size())));
    }
    return opened(opening);
  }

  /** Opens a connection to each of these members, all on one event loop. */
  List<ReconnectingLink> linksTogether(List<BenchMember> members) throws InterruptedException {
    EventLoop loop = nextLoop();
    return opened(members.stream().map(member -> open(loop, member)).toList());
  }

  private static CompletableFuture<ReconnectingLink> open(EventLoop loop, BenchMember member) {
    return ReconnectingLink.open(loop, member.address(), member.tlsOfLoad());
  }

  /** Returns each event loop in turn, for a connection. */
  EventLoop nextLoop() {
    return loops.all().get(nextLoop++ % loops.all().size());
  }

  private List<ReconnectingLink> opened(List<CompletableFuture<ReconnectingLink>> opening)
      throws InterruptedException {
    List<ReconnectingLink> opened = results(opening, CONNECT_SECONDS_MAX, "cannot connect");
    links.addAll(opened);
    return opened;
  }

  /** Returns lanes that share the calls of a method, spread over links. */
  static List<UnaryLane> unaryLanes(
      List<ReconnectingLink> over,
      int inFlight,
      Method method,
      Tickets tickets,
      LongFunction<byte[]> requests) {
    List<UnaryLane> lanes = new ArrayList<>();
    for (int i = 0; i < inFlight; i++) {
      lanes.add(new UnaryLane(over.get(i % over.size()), method, tickets, requests));
    }
    return lanes;
  }

  /** Returns lanes that call a method without end, over new connections. */
  List<UnaryLane> calls(
      Route byDefault, int connections, int inFlight, Method method, LongFunction<byte[]> requests)
      throws InterruptedException {
    return unaryLanes(
        links(byDefault, connections), inFlight, method, Tickets.unlimited(), requests);
  }

  /** Returns lanes that grant leases without end. */
  static List<UnaryLane> grantLanes(List<ReconnectingLink> over, int inFlight, long ttlSeconds) {
    byte[] request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build().toByteArray();
    return unaryLanes(over, inFlight, EtcdMethods.GRANT, Tickets.unlimited(), any -> request);
  }

  /** Returns leases that are yet to be granted. */
  LeaseRange newRange(int count) {
    return LeaseRange.numbered(RUN, RANGES.getAndIncrement(), count);
  }

  /** Grants leases of a range of their own, all of them or as many as there is time for. */
  LeaseRange grant(int count, long ttlSeconds, Duration max) throws InterruptedException {
    LeaseRange range = newRange(count);
    long granted =
        prepare(
            "granting " + count + " leases",
            EtcdMethods.GRANT,
            PREPARE_IN_FLIGHT,
            count,
            max,
            i ->
                LeaseGrantRequest.newBuilder()
                    .setID(range.id((int) i))
                    .setTTL(ttlSeconds)
                    .build()
                    .toByteArray());
    return new LeaseRange(range.firstId(), Math.toIntExact(granted));
  }

  LeaseRange grant(int count) throws InterruptedException {
    return grant(count, LONG_TTL_SECONDS, Duration.ofMinutes(30));
  }

  /**
   * Makes calls numbered from 0, in any order, and returns how many were made when all are done or
   * the time is over. Throws when one fails.
   */
  long prepare(
      String what,
      Method method,
      int inFlightMax,
      long count,
      Duration max,
      LongFunction<byte[]> requests)
      throws InterruptedException {
    Tickets tickets = Tickets.upTo(count);
    List<ReconnectingLink> over = links(List.of(cluster.leader()), PREPARE_CONNECTIONS);
    int inFlight = (int) Math.min(inFlightMax, count);
    try (Load load = Load.closedLoop(unaryLanes(over, inFlight, method, tickets, requests))) {
      load.run(max, progress.about(what));
      load.stop();
      IntervalStats account = load.cut();
      if (account.errorCount() > 0) {
        throw new BenchException(what + ": " + account.firstError());
      }
    } finally {
      over.forEach(ReconnectingLink::close);
      links.removeAll(over);
    }
    return tickets.given();
  }

  /** Warms up, measures, and returns the usual figures. */
  ScenarioResult measure(Collection<? extends Lane> lanes) throws InterruptedException {
    return measure(lanes, warmUpSeconds(), seconds(SECONDS));
  }

  ScenarioResult measure(Collection<? extends Lane> lanes, int warmUpSeconds, int seconds)
      throws InterruptedException {
    awaitOtherCluster();
    ScenarioResult result;
    try (Load load = Load.start(lanes, requireNonNullElse(options.ratePerSecond, 0))) {
      boolean isLeft = load.run(Duration.ofSeconds(warmUpSeconds), progress.about("warming up"));
      if (!isLeft) {
        throw new BenchException("nothing left to measure after the warm-up: ask for more leases");
      }
      BenchMember leader = cluster.leader();
      long indexBefore = leader.status().getRaftIndex();
      CpuTimes before = cpuTimes();
      load.cut();
      long operationsBefore = load.operations();
      if (load.run(Duration.ofSeconds(seconds), progress.about("measuring"))) {
        // An interval without any answer has no latencies and no costs per operation.
        await(
            "waiting for an answer", FIRST_ANSWER_MAX, () -> load.operations() > operationsBefore);
      }
      IntervalStats account = load.cut();
      CpuUse cpu = cpuSince(before);
      double entries = (double) leader.status().getRaftIndex() - indexBefore;
      result =
          ScenarioResult.of(scenario(), warmUpSeconds, account, cpu)
              .with(Figure.fact("entriesEach", entries / account.operations()));
    }
    if (together == null) {
      return result;
    }
    awaitOtherCluster();
    CpuTimes before = cpuTimes();
    long beginNanos = System.nanoTime();
    await("measuring the idle cost", IDLE, () -> false);
    return result.withIdleCost(cpuSince(before), (System.nanoTime() - beginNanos) / 1e9);
  }

  private void awaitOtherCluster() throws InterruptedException {
    if (together != null) {
      together.awaitAdvanceInterruptibly(together.arrive());
    }
  }

  /**
   * Measures a finite set of operations, until all are done or time runs out.
   *
   * @param lanes creates lanes that take their numbers from tickets
   * @param warmUp runs first and is not measured
   */
  ScenarioResult measureAll(
      Function<Tickets, ? extends Collection<? extends Lane>> lanes, Tickets warmUp, Tickets rest)
      throws InterruptedException {
    Duration max = Duration.ofSeconds(seconds(SECONDS));
    long beginNanos = System.nanoTime();
    try (Load load = Load.closedLoop(lanes.apply(warmUp))) {
      load.run(max, progress.about("warming up"));
    }
    double warmUpSeconds = (System.nanoTime() - beginNanos) / 1e9;
    awaitOtherCluster();
    CpuTimes before = cpuTimes();
    try (Load load = Load.start(lanes.apply(rest), requireNonNullElse(options.ratePerSecond, 0))) {
      load.run(max, progress.about("measuring"));
      IntervalStats account = load.cut();
      return ScenarioResult.of(scenario(), warmUpSeconds, account, cpuSince(before));
    }
  }

  /** Runs a load for some seconds, and returns its statistics since they were last taken. */
  IntervalStats run(Load load, long seconds, String what) throws InterruptedException {
    load.run(Duration.ofSeconds(seconds), progress.about(what));
    return load.cut();
  }

  /** Returns the result of a scenario that computes its own figures. */
  ScenarioResult result(
      double warmUpSeconds, List<Figure> figures, IntervalStats account, CpuTimes before) {
    return ScenarioResult.of(
        scenario(), warmUpSeconds, account.seconds(), figures, account, cpuSince(before));
  }

  /** Waits for a condition; returns whether it held before the timeout. */
  @CanIgnoreReturnValue
  boolean await(String what, Duration max, BooleanSupplier condition) throws InterruptedException {
    long beginNanos = System.nanoTime();
    long saidNanos = beginNanos;
    while (!condition.getAsBoolean()) {
      long nowNanos = System.nanoTime();
      if (nowNanos - beginNanos > max.toNanos()) {
        return false;
      }
      if (nowNanos - saidNanos > SAY_NANOS) {
        saidNanos = nowNanos;
        progress.say(what + ": " + TimeUnit.NANOSECONDS.toSeconds(nowNanos - beginNanos) + " s");
      }
      LockSupport.parkNanos(POLL_NANOS);
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    return true;
  }

  /** Waits for the results of all futures, each for a limited time. */
  static <T> List<T> results(List<CompletableFuture<T>> futures, long secondsMax, String complaint)
      throws InterruptedException {
    List<T> results = new ArrayList<>();
    for (CompletableFuture<T> future : futures) {
      try {
        results.add(future.get(secondsMax, TimeUnit.SECONDS));
      } catch (ExecutionException | TimeoutException e) {
        throw new BenchException(complaint + ": " + e.getMessage(), e);
      }
    }
    return results;
  }

  CpuTimes cpuTimes() {
    return CpuTimes.now(cluster.pids());
  }

  CpuUse cpuSince(CpuTimes before) {
    return cpuTimes().since(before);
  }

  @Override
  public void close() {
    links.forEach(ReconnectingLink::close);
  }
}
