package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RequestOp;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures very large key ranges: the cost of reading a page, and the impact of their deletion on
 * other clients.
 */
final class WideRangeScenarios {
  private static final int LISTED_KEYS = 1_000_000;
  private static final int PAGE_KEYS = 1_000;
  private static final int PAGES_IN_FLIGHT = 4;

  private static final int DELETED_KEYS = 200_000;

  /** etcd's default limit of operations per transaction, rounded down. */
  private static final int KEYS_OF_TXN = 100;

  private static final int PUTS_IN_FLIGHT = 32;
  private static final Duration PUT_MAX = Duration.ofMinutes(30);
  private static final Duration DELETE_MAX = Duration.ofMinutes(2);
  private static final int WARM_UP_SECONDS = 20;

  /** Time for the work after the deletion: writing versions and flushing memtables. */
  private static final Duration AFTERMATH = Duration.ofSeconds(3);

  private static final String PREFIX = "wide/";
  private static final ByteString END = ByteString.copyFromUtf8("wide0");

  private WideRangeScenarios() {}

  static List<Scenario> all() {
    return List.of(
        Scenario.fresh(
            "page-of-many",
            "pages of " + PAGE_KEYS + " keys at the leader, with " + LISTED_KEYS + " keys in all",
            WideRangeScenarios::pages),
        Scenario.fresh(
            "delete-many-keys",
            "puts and reads of others while a range with " + DELETED_KEYS + " keys is deleted",
            WideRangeScenarios::delete));
  }

  private static ScenarioResult pages(Bench bench) throws InterruptedException {
    int keys = put(bench, bench.leases(LISTED_KEYS));
    return bench.measure(
        bench.calls(
            Route.LEADER,
            PAGES_IN_FLIGHT,
            PAGES_IN_FLIGHT,
            EtcdMethods.RANGE,
            i ->
                RangeRequest.newBuilder()
                    .setKey(key((int) (i * PAGE_KEYS % keys)))
                    .setRangeEnd(END)
                    .setLimit(PAGE_KEYS)
                    .build()
                    .toByteArray()));
  }

  private static ScenarioResult delete(Bench bench) throws InterruptedException {
    int keys = put(bench, bench.leases(DELETED_KEYS));
    int warmUpSeconds = bench.warmUpSeconds(WARM_UP_SECONDS);
    byte[] delete =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(PREFIX))
            .setRangeEnd(END)
            .build()
            .toByteArray();
    try (KeyTraffic traffic = new KeyTraffic(bench)) {
      bench.run(traffic.puts, warmUpSeconds, "warming up");
      traffic.reset();
      CpuTimes before = bench.cpuTimes();
      long beginNanos = System.nanoTime();
      bench.prepare("deleting", EtcdMethods.DELETE_RANGE, 1, 1, DELETE_MAX, any -> delete);
      List<Figure> figures = new ArrayList<>();
      figures.add(Figure.lower("deleteMillis", (System.nanoTime() - beginNanos) / 1e6));
      figures.add(Figure.fact("keys", keys));
      traffic.puts.run(AFTERMATH, bench.progress().about("afterwards"));
      IntervalStats all = traffic.cut(figures);
      return bench.result(warmUpSeconds, figures, all, before);
    }
  }

  /** Puts the given number of keys, rounded up to whole transactions, and returns how many. */
  private static int put(Bench bench, int keys) throws InterruptedException {
    int txns = (keys + KEYS_OF_TXN - 1) / KEYS_OF_TXN;
    long made =
        bench.prepare(
            "putting " + keys + " keys",
            EtcdMethods.TXN,
            PUTS_IN_FLIGHT,
            txns,
            PUT_MAX,
            i -> txn((int) i * KEYS_OF_TXN));
    if (made < txns) {
      throw new BenchException("putting " + keys + " keys took too long");
    }
    return txns * KEYS_OF_TXN;
  }

  private static byte[] txn(int firstKey) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = firstKey; i < firstKey + KEYS_OF_TXN; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key(i))));
    }
    return txn.build().toByteArray();
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%s%08d", PREFIX, i));
  }
}
