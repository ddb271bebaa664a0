package io.leasehold.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Entry;
import io.leasehold.jepsen.trace.Entry.MemberState;
import io.leasehold.jepsen.trace.Entry.ResourceUse;
import io.leasehold.jepsen.trace.Scale;
import io.leasehold.jepsen.trace.Sizes;
import io.leasehold.jepsen.trace.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class BoundedResourcesTest {
  private static final Sizes SIZES = Scale.CHART.sizes(0);
  private static final int LOG = SIZES.logMebibytesMax(true);
  private static final int DATA = SIZES.dataMebibytesMax(true);
  private static final int MEMORY = SIZES.memoryMebibytesMax();

  @Test
  void eachBoundMayBeReachedButNotExceededEvenOnce() {
    assertThat(withPeak(LOG, DATA, MEMORY).ruling()).isEqualTo(Ruling.OK);
    assertThat(withPeak(LOG + 1, DATA, MEMORY).reason()).startsWith("the log of n2 took");
    assertThat(withPeak(LOG, DATA + 1, MEMORY).reason())
        .startsWith("the data directory of n2 took");
    assertThat(withPeak(LOG, DATA, MEMORY + 1).reason()).startsWith("the memory of n2 took");
  }

  @Test
  void onlyARecentLeaderMayKeepMoreForALaggingFollower() {
    ResourceUse first = new ResourceUse("n1", 1, 1, 1, 1, 1, 0);
    MemberState leads = new MemberState("n1", 2, 1, true, 1, 1, -1, "");
    ResourceUse large = new ResourceUse("n1", 3, LOG, DATA, 1, 1, SIZES.shrinkMebibytes());
    assertThat(judge(List.of(first, leads, large)).ruling()).isEqualTo(Ruling.OK);
    assertThat(judge(List.of(leads, first, large)).violations()).hasSize(2);
  }

  @Test
  void theBoundsFitTheChartsDiskAndMemory() {
    assertThat(Sizes.diskMebibytesMin(SIZES.quotaMebibytes()))
        .isLessThanOrEqualTo(SIZES.diskMebibytes());
    assertThat(MEMORY).isLessThanOrEqualTo(1024);
  }

  @Test
  void aRunThatMeasuredNothingIsInconclusive() {
    assertThat(judge(List.of()).ruling()).isEqualTo(Ruling.UNKNOWN);
    assertThat(judge(List.of(new ResourceUse("n1", 1, 0, 0, 0, 0, 0))).ruling())
        .isEqualTo(Ruling.UNKNOWN);
  }

  @Test
  void aLongRunMustLevelOff() {
    assertThat(over(60, minute -> 100 * (minute % 7), minute -> 500).ruling()).isEqualTo(Ruling.OK);
    assertThat(over(60, minute -> 50 * minute, minute -> 500).reason())
        .startsWith("the data directory does not level off");
    assertThat(over(60, minute -> 100, minute -> 300 + 10 * minute).reason())
        .startsWith("the memory does not level off");
  }

  @Test
  void aShortRunMayStillGrow() {
    assertThat(over(6, minute -> 100 * minute, minute -> 500).ruling()).isEqualTo(Ruling.OK);
  }

  private static Verdict withPeak(long log, long data, long memory) {
    return judge(
        List.of(
            new ResourceUse("n2", 1, log, data, 1, memory, 1),
            new ResourceUse("n1", 2, 1, 1, 1, 1, 1)));
  }

  private static Verdict over(int minutes, LongUnaryOperator data, LongUnaryOperator memory) {
    List<ResourceUse> uses = new ArrayList<>();
    for (long minute = 0; minute <= minutes; minute++) {
      uses.add(
          new ResourceUse(
              "n1",
              TimeUnit.MINUTES.toNanos(minute),
              1,
              data.applyAsLong(minute),
              memory.applyAsLong(minute),
              MEMORY,
              140 * minute));
    }
    return judge(uses);
  }

  private static Verdict judge(List<? extends Entry> uses) {
    List<Entry> entries = new ArrayList<>(uses);
    entries.add(SIZES);
    return Judge.judge(new Trace(entries), RunParameters.defaults()).of(Property.BOUNDED_RESOURCES);
  }
}
