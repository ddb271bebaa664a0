package io.leasehold.cli.command;

import io.grpc.Status;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.etcdserverpb.LeaseLeasesRequest;
import io.leasehold.api.etcdserverpb.LeaseStatus;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.v1.EndingSoonRequest;
import io.leasehold.api.v1.EndingSoonResponse;
import io.leasehold.api.v1.InsightGrpc;
import io.leasehold.cli.output.InsightPrinter;
import io.leasehold.cli.output.TopView.LeaseLine;
import io.leasehold.cli.output.TopView.Leases;
import io.leasehold.cli.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the leases that {@code top} shows: those that expire soonest. Stateless. */
final class SoonestLeases {
  /** Each lease needs its own request; this many take about a second. */
  static final int ASKED_MAX = 1000;

  private SoonestLeases() {}

  /** Returns the leases, or why they are unknown. */
  static Leases find(Invocation call, int shown) throws InterruptedException {
    try {
      return fromLeader(call, shown);
    } catch (WireException e) {
      return Leases.unknown(String.valueOf(e.getMessage()));
    }
  }

  private static Leases fromLeader(Invocation call, int shown) throws InterruptedException {
    EndingSoonResponse soonest;
    try {
      soonest =
          call.ask(
              InsightGrpc.getEndingSoonMethod(),
              EndingSoonRequest.newBuilder().setLimit(Math.max(1, shown)).build());
    } catch (WireException e) {
      if (e.code() != Status.Code.UNIMPLEMENTED) {
        throw e;
      }
      return fromSample(call, shown);
    }
    Map<Long, String> holders = new HashMap<>();
    soonest
        .getLeasesList()
        .forEach(
            lease -> holders.put(lease.getLeaseId(), InsightPrinter.holder(lease.getHolder(), "")));
    long total = soonest.getTotal();
    return new Leases(total, total, soonest.getIsFiltered(), lines(call, holders, shown), "");
  }

  /** etcd can only be asked about one lease at a time. */
  private static Leases fromSample(Invocation call, int shown) throws InterruptedException {
    List<LeaseStatus> all = list(call);
    Map<Long, String> sample = new HashMap<>();
    all.stream().limit(ASKED_MAX).forEach(lease -> sample.put(lease.getID(), ""));
    return new Leases(all.size(), sample.size(), false, lines(call, sample, shown), "");
  }

  private static List<LeaseStatus> list(Invocation call) throws InterruptedException {
    return call.ask(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance())
        .getLeasesList();
  }

  private static List<LeaseLine> lines(Invocation call, Map<Long, String> holders, int shown)
      throws InterruptedException {
    List<LeaseLine> lines = new ArrayList<>();
    for (Map.Entry<Long, String> lease : holders.entrySet()) {
      LeaseTimeToLiveResponse one =
          call.ask(
              LeaseGrpc.getLeaseTimeToLiveMethod(),
              LeaseTimeToLiveRequest.newBuilder().setID(lease.getKey()).setKeys(true).build());
      // It may have ended since it was listed.
      if (one.getTTL() >= 0) {
        lines.add(
            new LeaseLine(
                one.getID(),
                Duration.ofSeconds(one.getTTL()),
                Duration.ofSeconds(one.getGrantedTTL()),
                one.getKeysCount(),
                lease.getValue()));
      }
    }
    return lines.stream()
        .sorted(Comparator.comparing(LeaseLine::left).thenComparingLong(LeaseLine::id))
        .limit(shown)
        .toList();
  }
}
