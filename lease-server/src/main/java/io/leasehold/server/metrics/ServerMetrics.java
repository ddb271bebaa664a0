package io.leasehold.server.metrics;

import io.leasehold.core.log.ProposalResult;
import io.leasehold.raft.ReplicaObserver;
import io.leasehold.raft.net.PeerObserver;
import io.leasehold.server.forward.ForwardObserver;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Counts and times the requests that a member serves. No metric carries a lease ID.
 *
 * <p>Any thread. The counters of renewals are plain adders, since there are hundreds of thousands
 * per second.
 */
public final class ServerMetrics implements ReplicaObserver, ForwardObserver {
  /**
   * Buckets around the targets for expiry lag: half a second usually, some seconds with 100 000
   * due.
   */
  private static final Duration[] LAG_BUCKETS = {
    Duration.ofMillis(1),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(25),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(250),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofMillis(2500),
    Duration.ofSeconds(5),
    Duration.ofSeconds(10)
  };

  static final Duration[] ANSWER_BUCKETS = {
    Duration.ofNanos(10_000),
    Duration.ofNanos(100_000),
    Duration.ofMillis(1),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(7)
  };

  private static final double[] BATCH_BUCKETS = {1, 2, 4, 8, 16, 64, 256, 1024, 4096};

  private final LongAdder renewedNow = new LongAdder();
  private final LongAdder renewedLater = new LongAdder();
  private final Counter renewalsNotFound;
  private final Counter renewalsFailed;
  private final Timer renewalAnswers;
  private final Counter granted;
  private final Counter grantsRefused;
  private final Counter revokesRequested;
  private final Counter revokesExpired;
  private final Timer expiryLag;
  private final Counter checkpoints;
  private final Timer checkpointLag;
  private final Timer applies;
  private final Timer promotions;
  private final DistributionSummary batchesSent;
  private final DistributionSummary batchesReceived;
  private final DistributionSummary clientBatches;
  private final LongAdder stalledNanos = new LongAdder();
  private final Counter fencedOff;
  private final Counter proposalsApplied;
  private final Counter proposalsRejected;
  private final Counter proposalsUnknown;
  private final EtcdMetrics etcd;
  private volatile Consumer<String> startWaits = line -> {};

  public ServerMetrics(MeterRegistry registry) {
    this.etcd = new EtcdMetrics(registry);
    String renewals = "leasehold.renewals";
    String renewalsHelp = "Renewals answered by this member, by result and path.";
    FunctionCounter.builder(renewals, renewedNow, LongAdder::sum)
        .tag("result", "renewed")
        .tag("path", "memory")
        .description(renewalsHelp)
        .register(registry);
    FunctionCounter.builder(renewals, renewedLater, LongAdder::sum)
        .tag("result", "renewed")
        .tag("path", "waited")
        .description(renewalsHelp)
        .register(registry);
    this.renewalsNotFound =
        Counter.builder(renewals)
            .tag("result", "not_found")
            .tag("path", "waited")
            .description(renewalsHelp)
            .register(registry);
    this.renewalsFailed =
        Counter.builder(renewals)
            .tag("result", "failed")
            .tag("path", "waited")
            .description(renewalsHelp)
            .register(registry);
    this.renewalAnswers =
        Timer.builder("leasehold.renewal.duration")
            .description("Renewal latency. Only 1 in 64 renewals served from memory is measured.")
            .serviceLevelObjectives(ANSWER_BUCKETS)
            .register(registry);
    this.granted =
        counter(
            registry,
            "leasehold.grants",
            "result",
            "granted",
            "Lease grant requests answered, by result.");
    this.grantsRefused =
        counter(
            registry,
            "leasehold.grants",
            "result",
            "refused",
            "Lease grant requests answered, by result.");
    String revokesHelp = "Leases revoked through this member or expired by it.";
    this.revokesRequested =
        counter(registry, "leasehold.revokes", "reason", "requested", revokesHelp);
    this.revokesExpired = counter(registry, "leasehold.revokes", "reason", "expired", revokesHelp);
    this.expiryLag =
        Timer.builder("leasehold.expiry.lag")
            .description("Delay between a lease's deadline and its removal.")
            .serviceLevelObjectives(LAG_BUCKETS)
            .register(registry);
    this.checkpoints =
        Counter.builder("leasehold.checkpoints")
            .description("Lease checkpoints written.")
            .register(registry);
    this.checkpointLag =
        Timer.builder("leasehold.checkpoint.lag")
            .description("Upper bound on how late a lease checkpoint was written.")
            .serviceLevelObjectives(LAG_BUCKETS)
            .register(registry);
    this.applies =
        Timer.builder("leasehold.raft.apply.duration")
            .description("Time to apply a batch of entries.")
            .serviceLevelObjectives(ANSWER_BUCKETS)
            .register(registry);
    this.promotions =
        Timer.builder("leasehold.promotion.duration")
            .description("Time to set all lease deadlines after becoming leader.")
            .register(registry);
    this.batchesSent = batchSummary(registry, "sent");
    this.batchesReceived = batchSummary(registry, "received");
    this.clientBatches =
        DistributionSummary.builder("leasehold.renewal.batch.size")
            .description("Leases per batch renewal message.")
            .serviceLevelObjectives(BATCH_BUCKETS)
            .register(registry);
    FunctionCounter.builder(
            "leasehold.stall",
            stalledNanos,
            nanos -> nanos.sum() / (double) Duration.ofSeconds(1).toNanos())
        .baseUnit("seconds")
        .description(
            "Time this member spent paused while leader; expiry is postponed after a pause.")
        .register(registry);
    this.fencedOff =
        Counter.builder("leasehold.fenced.off")
            .description(
                "Lease expirations that were rejected because this member was no longer the leader.")
            .register(registry);
    String proposals = "leasehold.proposals";
    String proposalsHelp =
        "Grants, revokes and key commands proposed by this member as leader, by result.";
    this.proposalsApplied = counter(registry, proposals, "result", "applied", proposalsHelp);
    this.proposalsRejected = counter(registry, proposals, "result", "rejected", proposalsHelp);
    this.proposalsUnknown = counter(registry, proposals, "result", "unknown", proposalsHelp);
  }

  private static Counter counter(
      MeterRegistry registry, String name, String tag, String value, String help) {
    return Counter.builder(name).tag(tag, value).description(help).register(registry);
  }

  private static DistributionSummary batchSummary(MeterRegistry registry, String direction) {
    return DistributionSummary.builder("leasehold.forward.batch.size")
        .tag("direction", direction)
        .description("Requests per message forwarded between a follower and the leader.")
        .serviceLevelObjectives(BATCH_BUCKETS)
        .register(registry);
  }

  /** Counts a client batch that renews this many leases. */
  public void clientBatch(int leases) {
    clientBatches.record(leases);
  }

  /** Counts renewals that were answered from memory. */
  public void renewedNow(int leases) {
    renewedNow.add(leases);
  }

  /** Counts renewals that waited. */
  public void renewedLater(int renewed, int notFound, int failed) {
    renewedLater.add(renewed);
    renewalsNotFound.increment(notFound);
    renewalsFailed.increment(failed);
  }

  /** Records the latency of a renewal or a client batch. */
  public void renewalAnswered(long nanos) {
    renewalAnswers.record(nanos, TimeUnit.NANOSECONDS);
  }

  public void granted() {
    granted.increment();
  }

  public void grantRefused() {
    grantsRefused.increment();
  }

  public void revokeAnswered() {
    revokesRequested.increment();
  }

  /** Counts a proposal by its result. */
  public void proposed(ProposalResult result) {
    if (result instanceof ProposalResult.Applied) {
      proposalsApplied.increment();
    } else if (result instanceof ProposalResult.Rejected) {
      proposalsRejected.increment();
    } else {
      proposalsUnknown.increment();
    }
  }

  @Override
  public void expired(long latenessNanos) {
    revokesExpired.increment();
    expiryLag.record(Math.max(0, latenessNanos), TimeUnit.NANOSECONDS);
  }

  @Override
  public void checkpointed(int count, long latenessNanos) {
    checkpoints.increment(count);
    checkpointLag.record(Math.max(0, latenessNanos), TimeUnit.NANOSECONDS);
  }

  @Override
  public void stalled(long nanos) {
    stalledNanos.add(nanos);
  }

  @Override
  public void fencedOff(int count) {
    fencedOff.increment(count);
  }

  @Override
  public void applied(long nanos) {
    applies.record(nanos, TimeUnit.NANOSECONDS);
  }

  /** Returns the metrics that have etcd's names. */
  public EtcdMetrics etcd() {
    return etcd;
  }

  @Override
  public void logWritten(long nanos) {
    etcd.logWritten(nanos);
  }

  @Override
  public void stateCommitted(long nanos) {
    etcd.stateCommitted(nanos);
  }

  @Override
  public PeerObserver peer(long memberId) {
    return etcd.peer(memberId);
  }

  @Override
  public void promoted(long nanos) {
    promotions.record(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public void batchSent(int requests) {
    batchesSent.record(requests);
  }

  @Override
  public void batchReceived(int requests) {
    batchesReceived.record(requests);
  }

  /** Passes on for whom the start of this member waits. */
  public void onStartWait(Consumer<String> listener) {
    startWaits = listener;
  }

  @Override
  public void startWaits(String line) {
    startWaits.accept(line);
  }
}
