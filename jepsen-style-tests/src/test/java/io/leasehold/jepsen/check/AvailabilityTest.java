package io.leasehold.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.jepsen.trace.Entry.Demand;
import io.leasehold.jepsen.trace.Trace;
import org.junit.jupiter.api.Test;

class AvailabilityTest {
  @Test
  void everyDemandMustBeMet() {
    Demand met = new Demand("n1 accepts a grant", true, 2);
    assertThat(judge(met).ruling()).isEqualTo(Ruling.OK);
    Verdict unmet = judge(new Demand("the majority commits", false, 1), met);
    assertThat(unmet.ruling()).isEqualTo(Ruling.VIOLATED);
    assertThat(unmet.reason()).contains("the majority commits");
  }

  private static Verdict judge(Demand... demands) {
    return Judge.judge(Trace.of(demands), RunParameters.defaults()).of(Property.AVAILABILITY);
  }
}
