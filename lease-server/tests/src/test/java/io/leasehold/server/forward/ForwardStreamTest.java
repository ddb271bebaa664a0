package io.leasehold.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.server.route.RequestRouter;
import org.junit.jupiter.api.Test;

final class ForwardStreamTest {
  @Test
  void correlationNumberLeadsBackToSlotAndPosition() {
    for (int slot : new int[] {0, 1, 63, (1 << 18) - 1}) {
      for (int position : new int[] {0, 1, RequestRouter.BATCH_LEASES_MAX - 1}) {
        long correlation = ForwardStream.correlation(slot, position);
        assertThat(correlation).isNotNegative();
        assertThat(ForwardStream.slot(correlation)).isEqualTo(slot);
        assertThat(ForwardStream.position(correlation)).isEqualTo(position);
      }
    }
  }
}
