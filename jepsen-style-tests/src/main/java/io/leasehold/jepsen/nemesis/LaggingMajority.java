package io.leasehold.jepsen.nemesis;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.MemberProcess;
import io.leasehold.jepsen.trace.RecordedKeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Leaves a bare majority of restarted members, one of which has missed megabytes, and demands that
 * they commit.
 */
final class LaggingMajority {
  /** The member misses a fifth of its heap, which is more than it may buffer. */
  private static final int HEAP_TO_LAG = 5;

  private static final Duration LAG_MAX = Duration.ofSeconds(60);

  /** For a start, an election and the transfer, on a busy machine. */
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(45);

  private static final PutRequest WRITE =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8(RecordedKeyRange.UNRECORDED.key() + "majority"))
          .build();

  private LaggingMajority() {}

  static void inject(Fault fault) {
    List<MemberProcess> majority = fault.hit.subList(0, fault.hit.size() / 2 + 1);
    MemberProcess lagging = majority.get(0);
    fault.onHeal(() -> fault.hit.forEach(MemberProcess::start));
    lagging.kill();
    long lagBytes =
        Objects.requireNonNull(fault.cluster.sizes(), "the run has no large values").heapBytes()
            / HEAP_TO_LAG;
    AtomicLong written = fault.cluster.writtenBytes;
    long before = written.get();
    Conditions.until(LAG_MAX, () -> written.get() - before >= lagBytes);
    fault.note("%s misses %d MiB".formatted(lagging, (written.get() - before) >> 20));
    fault.hit.forEach(MemberProcess::kill);
    if (fault.random.nextBoolean()) {
      NetworkFaults.narrow(fault);
    }
    Duration max = RECOVERY_MAX.plus(fault.cluster.transferTime());
    majority.forEach(MemberProcess::start);
    fault.demands.put(
        "the majority %s commits within %d s".formatted(majority, max.toSeconds()),
        Conditions.until(max, () -> lagging.ask(KVGrpc.getPutMethod(), WRITE).hasHeader()));
  }
}
