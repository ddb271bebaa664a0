package io.leasehold.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.client.RunSchedule;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.annotation.Scheduled;

final class CronRunsTest {
  @Scheduled(cron = "CRON", zone = "Europe/Berlin")
  void job() {}

  @ParameterizedTest
  @CsvSource({
    "0 0 3 * * *, 2026-12-29T02:00:00Z, 2026-12-29T02:00Z",
    "0 0 3 * * *, 2026-12-29T01:59:57Z, 2026-12-29T02:00Z",
    "0 0 3 * * *, 2026-12-29T01:59:00Z, 2026-12-28T02:00Z",
    "* * * * * *, 2026-12-29T02:00:01.800Z, 2026-12-29T02:00:01Z",
    "* * * * * *, 2026-12-29T02:00:01.990Z, 2026-12-29T02:00:02Z",
    "@hourly, 2026-10-25T00:00:01Z, 2026-10-25T00:00Z",
    "@hourly, 2026-10-25T01:00:01Z, 2026-10-25T01:00Z",
    "0 0 1 29 2 *, 2026-12-29T00:00:00Z, 2024-02-29T00:00Z"
  })
  void aRunIsNamedByItsFireTime(String cron, Instant now, String name) throws Exception {
    CronRuns runs =
        new CronRuns(getClass().getDeclaredMethod("job"), text -> text.replace("CRON", cron));
    assertThat(RunSchedule.runNameOf("job", runs.fireTimeAt(now))).isEqualTo(name + " job");
  }
}
