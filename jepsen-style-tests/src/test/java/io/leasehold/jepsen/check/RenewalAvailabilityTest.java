package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.leaseOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Reach;
import io.leasehold.jepsen.trace.Request;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalAvailabilityTest {
  private final Checker checker = new RenewalAvailability();

  @Test
  void aRenewingClientKeepsItsLease() {
    Verdict verdict = renewing(30_000).judgedBy(checker);
    assertThat(verdict.ruling()).isEqualTo(Ruling.OK);
    assertThat(verdict.figure("leases renewed in time")).isEqualTo(1);
  }

  @Test
  void losingALeaseDespiteRenewalsIsAViolation() {
    renewing(30_000).gone(1, 30_500, 30_510).isRefused(checker, "lease 1 of 6 s was lost");
    renewing(30_000).renewed(1, 0, 31_000, 31_010).isRefused(checker, "lease 1");
    renewing(30_000).notFound(new Request.Renew(1), 31_000, 31_010).isRefused(checker, "lease 1");
  }

  @Test
  void failedRenewalsCountAsAttempts() {
    TraceBuilder trace = leaseOf(6);
    for (int at = 2000; at <= 8000; at += 2000) {
      trace.renewalUnknown(1, at, at + 500);
    }
    trace.gone(1, 9000, 9010).isRefused(checker, "lease 1");
  }

  @Test
  void aClientThatStopsRenewingMayLoseItsLease() {
    Verdict verdict = renewing(30_000).gone(1, 37_000, 37_010).judgedBy(checker);
    assertThat(verdict.ruling()).isEqualTo(Ruling.OK);
    assertThat(verdict.figure("leases renewed in time")).isEqualTo(1);
  }

  @Test
  void lossAfterAClientPauseIsNotAViolation() {
    renewing(10_000).renewed(1, 6, 15_000, 15_010).gone(1, 15_500, 15_510).doesNotApply(checker);
    renewing(10_000).stalled(8000, 9800).gone(1, 10_500, 10_510).doesNotApply(checker);
  }

  @Test
  void leasesWithAShortTtlAreSkipped() {
    TraceBuilder trace = leaseOf(4);
    for (int at = 1000; at <= 9000; at += 1000) {
      trace.renewed(1, 4, at, at + 10);
    }
    trace.gone(1, 9500, 9510).doesNotApply(checker);
  }

  @Test
  void aRevokedLeaseIsNotLost() {
    renewing(30_000).revoked(1, 30_400, 30_410).gone(1, 30_500, 30_510).doesNotApply(checker);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_WRITES, 29000, VIOLATED",
    "FAILOVER, 29000, VIOLATED",
    "OUTAGE, 29000, NOT_APPLICABLE",
    "OUTAGE, 2000, VIOLATED"
  })
  void onlyARecentOutageExcusesALoss(Reach reach, long healedMillis, Ruling ruling) {
    Verdict verdict =
        renewing(30_000)
            .fault("F", "n1", 0, healedMillis)
            .gone(1, 30_500, 30_510)
            .judgedBy(checker, RunParameters.defaults().withReachByFault(Map.of("F", reach)));
    assertThat(verdict.ruling()).isEqualTo(ruling);
  }

  @Test
  void notApplicableWithoutRenewals() {
    leaseOf(6).gone(1, 7000, 7010).doesNotApply(checker);
  }

  private static TraceBuilder renewing(long until) {
    TraceBuilder trace = leaseOf(6);
    for (long at = 2000; at <= until; at += 2000) {
      trace.renewed(1, 6, at, at + 10);
    }
    return trace;
  }
}
