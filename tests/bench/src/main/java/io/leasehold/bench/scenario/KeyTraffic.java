package io.leasehold.bench.scenario;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.bench.etcd.EtcdMethods;
import io.leasehold.bench.load.IntervalStats;
import io.leasehold.bench.load.Load;
import io.leasehold.bench.report.Figure;
import io.leasehold.bench.report.ScenarioResult;
import java.util.ArrayList;
import java.util.List;

/** Puts and reads one key at a fixed rate, to show how an operation affects other clients. */
final class KeyTraffic implements AutoCloseable {
  private static final ByteString KEY = ByteString.copyFromUtf8("other");
  private static final int CONNECTIONS = 6;
  private static final int IN_FLIGHT = 64;
  private static final double CALLS_PER_SECOND = 100;

  final Load puts;
  private final Load reads;

  KeyTraffic(Bench bench) throws InterruptedException {
    byte[] put = PutRequest.newBuilder().setKey(KEY).build().toByteArray();
    byte[] read = RangeRequest.newBuilder().setKey(KEY).build().toByteArray();
    var putLanes = bench.calls(Route.ALL, CONNECTIONS, IN_FLIGHT, EtcdMethods.PUT, any -> put);
    var readLanes = bench.calls(Route.ALL, CONNECTIONS, IN_FLIGHT, EtcdMethods.RANGE, any -> read);
    puts = Load.start(putLanes, CALLS_PER_SECOND);
    reads = Load.start(readLanes, CALLS_PER_SECOND);
  }

  void reset() throws InterruptedException {
    cut(new ArrayList<>());
  }

  /** Adds the latencies since the last cut to the figures, and returns the joint statistics. */
  IntervalStats cut(List<Figure> figures) throws InterruptedException {
    IntervalStats all = puts.cut();
    IntervalStats read = reads.cut();
    figures.addAll(ScenarioResult.figures("puts", all.latencies()));
    figures.addAll(ScenarioResult.figures("reads", read.latencies()));
    all.add(read);
    return all;
  }

  @Override
  public void close() {
    reads.close();
    puts.close();
  }
}
