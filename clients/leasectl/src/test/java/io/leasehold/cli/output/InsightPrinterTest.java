package io.leasehold.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.leasehold.api.v1.Blocker;
import io.leasehold.api.v1.ConnectionState;
import io.leasehold.api.v1.End;
import io.leasehold.api.v1.EndCause;
import io.leasehold.api.v1.Event;
import io.leasehold.api.v1.EventsResponse;
import io.leasehold.api.v1.Hold;
import io.leasehold.api.v1.HoldKind;
import io.leasehold.api.v1.HoldsResponse;
import io.leasehold.api.v1.LastRenewal;
import io.leasehold.api.v1.WhyResponse;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the wording of holds and events. */
final class InsightPrinterTest {
  private final InsightPrinter printer = new InsightPrinter(60_000, ZoneOffset.UTC);

  private static Hold.Builder hold(String value, Hold.State state) {
    return Hold.newBuilder()
        .setValue(ByteString.copyFromUtf8(value))
        .setState(state)
        .setSinceMillis(1000);
  }

  @Test
  void whyClaimsNoMoreThanTheMemberKnows() {
    WhyResponse answer =
        WhyResponse.newBuilder()
            .setKind(HoldKind.SEMAPHORE)
            .addHolds(
                hold("web-1", Hold.State.HOLDING)
                    .setLastRenewal(
                        LastRenewal.newBuilder().setConnection(ConnectionState.UNOBSERVED)))
            .addHolds(hold("web-2", Hold.State.WAITING).setMode(Hold.Mode.WRITE))
            .setCount(130)
            .setMatching(130)
            .setOffset(100)
            .addEnds(End.newBuilder().setHold(hold("web-3", Hold.State.HOLDING_OR_WAITING)))
            .addEnds(
                End.newBuilder()
                    .setCause(EndCause.EXPIRED)
                    .setHold(hold("web-4", Hold.State.HOLDING).setMissedHandOver(true)))
            .build();
    assertThat(printer.why(answer).toStringUtf8())
        .contains(
            "holding, connection not visible",
            "waiting, writer",
            "web-3, held or waited",
            "expired after a missed hand-over",
            "Showing 101 to 102 of 130. For more, use --skip 102.")
        .as("only the waiter has a known duration")
        .containsOnlyOnce("59.0s");
  }

  @Test
  void aBlockedLockHasNoHolder() {
    HoldsResponse.Group group =
        HoldsResponse.Group.newBuilder()
            .addHolds(hold("web-1", Hold.State.WAITING))
            .setCount(1)
            .setWaiting(1)
            .setBlocker(Blocker.newBuilder().setKey(ByteString.copyFromUtf8("sync/status")))
            .build();
    assertThat(printer.locks(List.of(group)).toStringUtf8())
        .contains("none: blocked by sync/status")
        .doesNotContain("web-1");
  }

  @Test
  void missedDeadlineSaysWhoEndsTheRenewals() {
    EventsResponse events =
        EventsResponse.newBuilder()
            .addEvents(Event.newBuilder().setType(Event.Type.HAND_OVER_OVERDUE))
            .build();
    assertThat(printer.events(events).toStringUtf8())
        .contains("the cluster withholds the renewals of lease");
  }
}
