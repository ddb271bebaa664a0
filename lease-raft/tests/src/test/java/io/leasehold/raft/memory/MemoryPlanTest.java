package io.leasehold.raft.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.memory.MemoryPlan.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class MemoryPlanTest {
  private static final long MIB = 1 << 20;
  private static final List<MemoryPlan> ALL = plans(LongStream.rangeClosed(78, 8192));
  private static final List<MemoryPlan> DOCUMENTED = plans(LongStream.of(78, 410, 2048));

  private static List<MemoryPlan> plans(LongStream mebibytes) {
    return mebibytes.mapToObj(heap -> new MemoryPlan(heap * MIB)).toList();
  }

  @Test
  void allLimitsTogetherFitTheHeapAndTheLimitOnDirectBuffers() {
    assertThat(ALL)
        .allMatch(plan -> plan.sum(Area.HEAP) <= plan.heapBytes())
        .allMatch(plan -> plan.sum(Area.BUFFERS) <= plan.heapBytes());
  }

  /** The rule is twice the heap, plus 200 MiB. */
  @Test
  void sizingRuleLeaves100MebibytesToTheJvm() {
    assertThat(ALL)
        .allMatch(
            plan ->
                plan.sum(Area.BUFFERS) + plan.sum(Area.ROCKSDB) <= plan.heapBytes() + 100 * MIB);
  }

  @Test
  void heapLimitsGrowWithoutAStep() {
    for (int i = 1; i < ALL.size(); i++) {
      assertThat(ALL.get(i).sum(Area.HEAP) - ALL.get(i - 1).sum(Area.HEAP)).isBetween(0L, 2 * MIB);
    }
  }

  @Test
  void leasesOfTheSizingGuideFit() {
    LeaseTable one = new LeaseTable();
    one.put(new Lease(1, 1000, 0));
    assertThat(ALL).allMatch(plan -> plan.leaseBytes() > 20_000 * one.heapBytes());
    assertThat(new MemoryPlan(410 * MIB).leaseBytes()).isGreaterThan(2 * 300_000 * one.heapBytes());
    assertThat(new MemoryPlan(2048 * MIB).leaseBytes()).isGreaterThan(10_000_000 * one.heapBytes());
  }

  @Test
  void singleCallsFollowTheWholeHeap() {
    assertThat(ALL)
        .allMatch(plan -> plan.singleReadBytes() == plan.heapBytes() / 8)
        .allMatch(plan -> plan.singleAnswerBytes() == plan.heapBytes() / 4);
  }

  @Test
  void entriesInMemoryLeaveRoomInASmallHeap() {
    assertThat(new MemoryPlan(256 * MIB).logBytes()).isEqualTo(214 * MIB / 16);
    assertThat(new MemoryPlan(16L << 30).logBytes()).isEqualTo(256 * MIB);
  }

  @Test
  void heapBelowTheFixedCostStillHasLimits() {
    for (Area area : Area.values()) {
      assertThat(new MemoryPlan(32 * MIB).parts(area)).allMatch(part -> part.bytes() > 0);
    }
  }

  @Test
  void manualHasEachPartAndSum() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/resources.md"));
    for (Area area : Area.values()) {
      List<MemoryPlan.Part> parts = MemoryPlan.CURRENT.parts(area);
      for (int i = 0; i < parts.size(); i++) {
        int at = i;
        assertThat(page)
            .contains(row(parts.get(at).name(), plan -> plan.parts(area).get(at).bytes()));
      }
      assertThat(page).contains(row("**sum**", plan -> plan.sum(area)));
    }
  }

  private static String row(String name, ToLongFunction<MemoryPlan> bytes) {
    return DOCUMENTED.stream()
        .map(plan -> String.format(Locale.ROOT, "%,.1f", (double) bytes.applyAsLong(plan) / MIB))
        .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
  }
}
