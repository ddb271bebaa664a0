package io.leasehold.jepsen.check;

import static io.leasehold.jepsen.check.TraceBuilder.nanos;
import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Request;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecoveryTest {
  private final Checker checker = new Recovery();

  @Test
  void everyMemberServesWritesSoonAfterTheLastFault() {
    broken()
        .put("a", "1", 0, 2, 2000, 11_000)
        .on("n2")
        .put("a", "2", 0, 3, 2000, 2100)
        .isFine(checker);
    broken()
        .put("a", "1", 0, 2, 2000, 11_001)
        .isRefused(checker, "n1 served a write only 10.0 s after");
  }

  @Test
  void aMemberThatServesNoWriteIsAViolation() {
    broken()
        .on("n2")
        .put("a", "2", 0, 3, 2000, 2100)
        .on("n3")
        .unknown(new Request.Put("a", "3", 0, false), 11_000, 20_000)
        .isRefused(checker, "n3 served no write");
  }

  @Test
  void readsDoNotProveRecovery() {
    broken().read("a", 1, 11_000, 20_000).doesNotApply(checker);
    broken()
        .read("a", 1, 2000, 2010)
        .unknown(new Request.Grant(0, 4), 11_000, 20_000)
        .isRefused(checker, "n1 served no write");
  }

  @Test
  void runThatEndsTooSoonIsInconclusive() {
    broken()
        .unknown(new Request.Put("a", "3", 0, false), 2000, 9000)
        .isInconclusive(checker, "n1 was not asked long enough");
  }

  @Test
  void aGrantIsAWrite() {
    broken().granted(1, 4, 2000, 2100).isFine(checker);
    broken().granted(1, 4, 2000, 11_100).isRefused(checker, "10.1 s after");
  }

  /** Clients that have found a member that serves them stay with it. */
  @Test
  void aMemberQueriedLateThatServesImmediatelyIsNotLate() {
    broken().granted(1, 4, 11_000, 11_100).isFine(checker);
    broken().granted(1, 4, 11_000, 12_100).isRefused(checker, "11.1 s after");
    broken()
        .unknown(new Request.Grant(0, 4), 2000, 5000)
        .granted(1, 4, 11_000, 11_100)
        .isRefused(checker, "10.1 s after");
  }

  @Test
  void harnessStallsDoNotCountAsLateness() {
    broken().stalled(3000, 4000).put("a", "1", 0, 2, 2000, 11_999).isFine(checker);
    broken()
        .stalled(3000, 4000)
        .put("a", "1", 0, 2, 2000, 12_001)
        .isRefused(checker, "n1 served a write only 10.0 s after");
  }

  @Test
  void recoveryTimeCountsFromTheLastFault() {
    broken()
        .fault("kill", "n2", 5000, 30_000)
        .put("a", "1", 0, 2, 20_000, 20_001)
        .put("a", "2", 0, 3, 30_001, 31_000)
        .isFine(checker);
  }

  @Test
  void anUnaffectedMemberGetsNoStartupAllowance() {
    RunParameters slow =
        RunParameters.defaults()
            .withRecoveryNanosMax(nanos(40_000))
            .withQuorumLossFaults(Set.of("kill all"));

    assertThat(writtenLate("n1", "kill").rulingOf(checker, slow)).isEqualTo(Ruling.OK);
    assertThat(writtenLate("n2", "kill").rulingOf(checker, slow)).isEqualTo(Ruling.VIOLATED);
    assertThat(writtenLate("n2", "kill all").rulingOf(checker, slow)).isEqualTo(Ruling.OK);
  }

  private static TraceBuilder writtenLate(String member, String fault) {
    return new TraceBuilder()
        .fault(fault, "n1", 500, 1000)
        .on(member)
        .put("a", "1", 0, 2, 2000, 11_001);
  }

  @Test
  void notApplicableWithoutFaults() {
    new TraceBuilder().put("a", "1", 0, 2, 20, 30).doesNotApply(checker);
    broken().doesNotApply(checker);
  }

  private static TraceBuilder broken() {
    return new TraceBuilder().fault("kill", "n1", 500, 1000);
  }
}
