package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.LeaseRevokeRequest;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.etcd.LeaseRange;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Measures the impact on other clients when a lease with very many keys ends. */
final class ManyKeysScenarios {
  private static final int KEYS = 100_000;

  /** Long enough to attach all keys on the slowest machine that is of interest. */
  private static final long TTL_SECONDS = 45;

  private static final int OTHERS = 1_000;
  private static final int OTHERS_STREAMS = 6;
  private static final int WARM_UP_SECONDS = 20;
  private static final Duration ATTACH_MAX = Duration.ofMinutes(5);
  private static final Duration END_MAX = Duration.ofMinutes(2);

  /** Time for the work after the lease ends: flushing memtables and notifying watchers. */
  private static final Duration AFTERMATH = Duration.ofSeconds(1);

  private ManyKeysScenarios() {}

  static List<Scenario> all() {
    String what = "renewals, puts and reads of others while a lease with " + KEYS + " keys ";
    return List.of(
        Scenario.any(
            "revoke-many-keys", what + "is revoked", bench -> run(bench, Bench.LONG_TTL_SECONDS)),
        Scenario.any("expiry-many-keys", what + "expires", bench -> run(bench, TTL_SECONDS)));
  }

  /** A lease with a long TTL is revoked, another expires. */
  private static ScenarioResult run(Bench bench, long ttlSeconds) throws InterruptedException {
    int warmUpSeconds = bench.warmUpSeconds(WARM_UP_SECONDS);
    LeaseRange others = bench.grant(OTHERS);
    try (Load renewals = RenewalScenarios.inBackground(bench, others, OTHERS_STREAMS);
        KeyTraffic traffic = new KeyTraffic(bench)) {
      renewals.run(Duration.ofSeconds(warmUpSeconds), bench.progress().about("warming up"));
      ManyKeys ending = new ManyKeys(bench, ttlSeconds);
      renewals.cut();
      traffic.reset();
      CpuTimes before = bench.cpuTimes();
      List<Figure> figures = new ArrayList<>(ending.end());
      renewals.run(AFTERMATH, bench.progress().about("afterwards"));
      IntervalStats all = renewals.cut();
      figures.addAll(ScenarioResult.figures("renewals", all.latencies()));
      all.add(traffic.cut(figures));
      return bench.result(warmUpSeconds, figures, all, before);
    }
  }

  /** The lease, and a watcher on a follower that counts its deleted keys. */
  private static final class ManyKeys {
    private final Bench bench;
    private final int keys;
    private final boolean expires;
    private final LeaseRange lease;
    private final AtomicInteger gone = new AtomicInteger();
    private final long dueNanos;

    ManyKeys(Bench bench, long ttlSeconds) throws InterruptedException {
      this.bench = bench;
      this.keys = bench.leases(KEYS);
      this.expires = ttlSeconds == TTL_SECONDS;
      this.dueNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds);
      this.lease = bench.grant(1, ttlSeconds, ATTACH_MAX);
      ByteString prefix = ByteString.copyFromUtf8("many/" + lease.firstId() + "/");
      int attached = AttachedKeyLoader.attach(bench, lease, keys, ATTACH_MAX, prefix);
      if (attached != 1) {
        throw new BenchException("attaching " + keys + " keys took too long");
      }
      WatchScenarios.watchPrefix(
          bench.links(Route.FOLLOWER, 1).get(0),
          prefix,
          // A follower may still be receiving the last puts.
          (event, nowNanos) -> {
            if (event.getType() == Event.EventType.DELETE) {
              gone.incrementAndGet();
            }
          });
      if (expires) {
        long leftNanos = dueNanos - System.nanoTime() - TimeUnit.SECONDS.toNanos(1);
        bench.await("waiting for the end", Duration.ofNanos(leftNanos), () -> false);
      }
    }

    /** Lets it end, and returns how long that took. */
    List<Figure> end() throws InterruptedException {
      long beginNanos = System.nanoTime();
      List<Figure> figures = new ArrayList<>();
      if (expires) {
        beginNanos = dueNanos;
      } else {
        byte[] revoke =
            LeaseRevokeRequest.newBuilder().setID(lease.firstId()).build().toByteArray();
        bench.prepare("revoking", EtcdMethods.REVOKE, 1, 1, END_MAX, any -> revoke);
        figures.add(Figure.lower("revokeMillis", (System.nanoTime() - beginNanos) / 1e6));
      }
      bench.await("waiting for events", END_MAX, () -> gone.get() >= keys);
      figures.add(Figure.lower("lastEventMillis", (System.nanoTime() - beginNanos) / 1e6));
      figures.add(Figure.fact("events", gone.get()));
      figures.add(Figure.fact("keys", keys));
      return figures;
    }
  }
}
