package io.leasehold.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.fail;

import io.leasehold.client.sim.Request.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which runs a lock remembers, and for how long. */
@Timeout(120)
final class RunRecordsTest {
  private static final String LIST = "job.once/runs";
  private static final Instant NOON = Instant.parse("2027-01-01T12:00:00Z");

  @AutoClose private final SimulatedCluster cluster = new SimulatedCluster();
  private Hold hold;

  @BeforeEach
  void lock() throws InterruptedException {
    hold =
        LeasedLocks.take(cluster.context, "job", Duration.ZERO, Duration.ofSeconds(10))
            .orElseThrow();
  }

  private boolean runs(String name) throws Exception {
    return hold.once(name, same -> {}).isEmpty();
  }

  private boolean runsAtMinute(int minute) throws Exception {
    return runs(RunSchedule.runNameOf("poll", NOON.plusSeconds(60L * minute)));
  }

  private long listed() {
    return cluster.entry(LIST).orElseThrow().value().text().lines().count();
  }

  @Test
  void ownNamesAreRememberedBeyondTheListAtAConstantCost() throws Exception {
    List<Integer> requests = new ArrayList<>();
    for (int customer = 0; customer < 200; customer++) {
      int before = cluster.asked(Kind.COMMIT) + cluster.asked(Kind.READ);
      assertThat(runs("bill " + customer)).isTrue();
      requests.add(cluster.asked(Kind.COMMIT) + cluster.asked(Kind.READ) - before);
    }
    for (int customer = 0; customer < 200; customer++) {
      assertThat(runs("bill " + customer)).isFalse();
    }
    assertThat(requests).containsOnly(4);
    assertThat(listed()).isEqualTo(RunList.RUNS_MAX);
  }

  @Test
  void aFrequentJobIsPrunedAndPushesNoOtherJobOut() throws Exception {
    String daily = RunSchedule.every("day").runName();
    assertThat(runs(daily)).isTrue();
    for (int minute = 0; minute < 200; minute++) {
      assertThat(runsAtMinute(minute)).isTrue();
    }
    assertThat(runs(daily)).isFalse();
    assertThat(runsAtMinute(150)).isFalse();
    assertThat(listed()).isEqualTo(RunList.RUNS_MAX + 1);
    assertThat(cluster.queue(LIST + "/")).isEmpty();
    assertThatThrownBy(() -> runsAtMinute(3))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("may be done already");
  }

  @Test
  void aCatchUpRepeatsNoPrunedRunButMayGoBackFurther() throws Exception {
    Duration minute = Duration.ofMinutes(1);
    for (int i = 0; i < 70; i++) {
      Instant scheduled = Instant.EPOCH.plus(minute.multipliedBy(i));
      String name = scheduled.atZone(ZoneOffset.UTC).toString();
      assertThat(runs(ScheduledNames.note(name, "60s", scheduled, false))).isTrue();
    }
    RunSchedule schedule = RunSchedule.every("minute");
    assertThatThrownBy(() -> runs(schedule.runNameAt(Instant.EPOCH)))
        .hasMessageContaining("may be done already");
    assertThat(runs(schedule.runNameAt(Instant.EPOCH.plus(minute.multipliedBy(6))))).isFalse();
    assertThat(runs(schedule.runNameAt(Instant.EPOCH.minus(minute)))).isTrue();
  }

  @Test
  void twoSchedulesThatGiveOneNameBothRunOnce() throws Exception {
    List<String> names = new ArrayList<>();
    for (String job : List.of("86400s", "60s")) {
      names.add(ScheduledNames.note(NOON.toString(), job, NOON, false));
    }
    for (String name : names) {
      assertThat(runs(name)).isTrue();
    }
    for (String name : names) {
      assertThat(runs(name)).isFalse();
    }
  }

  @Test
  void aTimeToKeepThatTheClusterWouldRefuseStartsNoWork() {
    assertThatThrownBy(() -> hold.once("run", Duration.ofDays(365_000), same -> fail()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aNameThatOnlyLooksScheduledOrNamesAPastTimeIsKept() throws Exception {
    assertThat(runs("2020-01-01T12:00Z")).isTrue();
    assertThat(runs(RunSchedule.every("15m").runNameAt(Instant.EPOCH))).isTrue();
    assertThat(cluster.queue(LIST + "/")).hasSize(2);
  }

  @Test
  void aLineOfTheFormerReleaseIsArchivedWhenItDropsOut() throws Exception {
    cluster.member.put(LIST, "former\t2026-12-01T00:00:00Z\tanother host");
    for (int minute = 0; minute < RunList.RUNS_MAX; minute++) {
      assertThat(runsAtMinute(minute)).isTrue();
    }
    assertThat(cluster.entry(LIST).orElseThrow().value().text()).doesNotContain("former");
    assertThat(hold.once("former", same -> {}).orElseThrow().by()).isEqualTo("another host");
  }

  @Test
  void deletingTheListForgetsTheRuns() throws Exception {
    assertThat(runs("a")).isTrue();
    assertThat(runs("b")).isTrue();
    cluster.member.delete(LIST);
    assertThat(runs("a")).isTrue();
    assertThat(runs("b")).isTrue();
    assertThat(runs("a")).isFalse();
  }

  @Test
  void aRunWithATimeToKeepLeavesNothingBehind() throws Exception {
    Duration keep = Duration.ofSeconds(30);
    assertThat(hold.once("request", keep, same -> {})).isEmpty();
    cluster.pass(keep.minusSeconds(2));
    assertThat(hold.once("request", keep, same -> {})).isPresent();
    cluster.pass(Duration.ofSeconds(5));
    assertThat(cluster.queue("job.once")).isEmpty();
    assertThat(hold.once("request", keep, same -> {})).isEmpty();
  }

  @Test
  void aHoldCannotWriteItsRecords() {
    for (String key : List.of(LIST, LIST + "/a")) {
      assertThatThrownBy(() -> hold.put(key, "")).isInstanceOf(IllegalArgumentException.class);
    }
  }
}
