package io.leasehold.server.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeaseOrderTest {
  private final LeaseTable leases = new LeaseTable();

  private void add(long id, long deadlineNanos) {
    Lease lease = new Lease(id, 10_000, 0);
    lease.schedule(deadlineNanos, false);
    leases.put(lease);
  }

  @Test
  void leasesThatEndAMomentApartAreInOrder() {
    long now = Long.MAX_VALUE - 100; // the clock passes its end
    add(5, now + 8);
    add(-3, now + 16);
    add(9, now + 8_000);
    add(1, now - 80);
    assertThat(LeaseOrder.byTimeLeft(leases)).containsExactly(1, 5, -3, 9);
  }

  @Test
  void theLongestTtlLeavesRoomForManyLeases() {
    int count = 100_000;
    for (int i = 0; i < count; i++) {
      add(count - i, TimeUnit.SECONDS.toNanos(i));
    }
    add(count + 1, TimeUnit.SECONDS.toNanos(9_000_000_000L));
    long[] ids = LeaseOrder.byTimeLeft(leases);
    assertThat(ids).hasSize(count + 1).startsWith(count, count - 1, count - 2).endsWith(count + 1);
  }

  @Test
  void aLeaseWithoutADeadlineIsListed() {
    leases.put(new Lease(7, 10_000, 0));
    add(2, 80);
    assertThat(LeaseOrder.byTimeLeft(leases)).containsExactly(7, 2);
  }

  @Test
  void leasesUnknownToTheLeaderComeLastOrAreOmitted() {
    assertThat(LeaseOrder.inOrderOf(new long[] {1, 2, 3, 4}, LongStream.of(3, 9, 1, 3)))
        .containsExactly(3, 1, 2, 4);
  }
}
