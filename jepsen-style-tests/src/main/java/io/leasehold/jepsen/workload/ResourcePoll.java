package io.leasehold.jepsen.workload;

import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.cluster.Footprint;
import io.leasehold.jepsen.cluster.Testbed;
import io.leasehold.jepsen.trace.Entry.ResourceUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Records the disk and memory of each running member once a second, and prints their peaks. One
 * thread.
 */
final class ResourcePoll implements WorkloadContext.Turn {
  private static final long INTERVAL_MILLIS = 1000;
  private static final int POLLS_PER_LINE = 30;

  private final Testbed<?> cluster;
  private final Consumer<String> out;
  private final List<ResourceUse> unprinted = new ArrayList<>();
  private long polls;

  ResourcePoll(Testbed<?> cluster, Consumer<String> out) {
    this.cluster = cluster;
    this.out = out;
  }

  @Override
  public void take(WorkloadClient client) throws InterruptedException {
    long nowNanos = client.context().clock().nowNanos();
    long written = cluster.writtenBytes.get() >> 20;
    for (MemberProcess member : cluster.running()) {
      Footprint now = cluster.footprint(member);
      ResourceUse use =
          new ResourceUse(
              cluster.label(member),
              nowNanos,
              now.log(),
              now.data(),
              now.memory(),
              now.peakMemory(),
              written);
      client.context().record(use);
      unprinted.add(use);
    }
    if (++polls % POLLS_PER_LINE == 0) {
      out.accept(
          "  MiB at %d s: written %d, log %s, disk %s, memory %s"
              .formatted(
                  TimeUnit.NANOSECONDS.toSeconds(nowNanos),
                  written,
                  peaks(ResourceUse::log),
                  peaks(ResourceUse::data),
                  peaks(ResourceUse::memory)));
      unprinted.clear();
    }
    client.sleep(INTERVAL_MILLIS);
  }

  private List<Long> peaks(ToLongFunction<ResourceUse> size) {
    Map<String, Long> byMember = new TreeMap<>();
    unprinted.forEach(use -> byMember.merge(use.node(), size.applyAsLong(use), Math::max));
    return List.copyOf(byMember.values());
  }
}
