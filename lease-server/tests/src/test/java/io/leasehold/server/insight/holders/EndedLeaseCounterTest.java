package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.api.v1.ExpiryLoadResponse;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EntryEvents;
import io.leasehold.core.event.EntryEvents.EndedLeases;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Lease;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EndedLeaseCounterTest {
  private static final long STEP = EndedLeaseCounter.INTERVAL_MILLIS;

  private long now = 1_800_000_000_000L;
  private final EndedLeaseCounter ends = new EndedLeaseCounter(() -> now);

  /** Has leases end with an entry that was proposed so many intervals ago. */
  private void end(EndCause cause, int leases, int intervalsAgo) {
    byte[] record = ByteBuffer.allocate(9).put((byte) 1).putLong(now - intervalsAgo * STEP).array();
    List<Lease> ended = Collections.nCopies(leases, new Lease(1, 1000, 0));
    ends.add(
        new EntryEvents(
            1,
            0,
            ByteArray.wrap(record),
            ByteArray.EMPTY,
            List.of(new EndedLeases(cause, ended)),
            0,
            0,
            false));
  }

  /** Returns a count of so many intervals ago. */
  private static int ago(List<Integer> counts, int intervals) {
    return counts.get(counts.size() - 1 - intervals);
  }

  @Test
  void leaseEndsAreCountedPerIntervalAndDroppedAfterAnHour() {
    end(EndCause.EXPIRED, 3, 0);
    end(EndCause.REVOKED, 2, 0);
    end(EndCause.EXPIRED, 5, 7);
    end(EndCause.EXPIRED, 100, EndedLeaseCounter.INTERVALS);
    ExpiryLoadResponse.Builder counts = ends.counts();
    assertThat(ago(counts.getExpiredList(), 0)).isEqualTo(3);
    assertThat(ago(counts.getRevokedList(), 0)).isEqualTo(2);
    assertThat(ago(counts.getExpiredList(), 7)).isEqualTo(5);
    assertThat(counts.getExpiredList()).hasSize(EndedLeaseCounter.INTERVALS);
    assertThat(counts.getExpiredList().stream().mapToInt(Integer::intValue).sum()).isEqualTo(8);

    now += 10 * STEP;
    assertThat(ago(ends.counts().getExpiredList(), 10)).isEqualTo(3);
    now += (EndedLeaseCounter.INTERVALS - 10) * STEP;
    assertThat(ends.counts().getExpiredList()).containsOnly(0);
  }

  @Test
  void anEndFromAClockThatIsAheadCountsAsNow() {
    end(EndCause.EXPIRED, 4, -1000);
    assertThat(ago(ends.counts().getExpiredList(), 0)).isEqualTo(4);
    now -= 5 * STEP;
    end(EndCause.EXPIRED, 1, 0);
    assertThat(ago(ends.counts().getExpiredList(), 0)).isEqualTo(1);
  }
}
