package io.leasehold.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventsResponse;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

/** Tests the wording of events. */
final class InsightPrinterTest {
  @Test
  void missedDeadlineSaysWhoEndsTheRenewals() {
    EventsResponse events =
        EventsResponse.newBuilder()
            .addEvents(Event.newBuilder().setType(Event.Type.HAND_OVER_OVERDUE))
            .build();
    assertThat(new InsightPrinter(0, ZoneOffset.UTC).events(events).toStringUtf8())
        .contains("the cluster withholds the renewals of lease");
  }
}
