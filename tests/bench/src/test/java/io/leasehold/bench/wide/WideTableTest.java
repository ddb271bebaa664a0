package io.leasehold.bench.wide;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.bench.wide.CellException.Reason;
import io.leasehold.bench.wide.WideTable.Cost;
import java.time.LocalDate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class WideTableTest {
  private final WideTable table = new WideTable();

  @Test
  void rowsShowGrowthRequestsPeersAndFailures() {
    table.add(Feature.LOCK, Client.NODE, new Cost(412e-6, 0, 2, 0));
    table.add(Feature.LOCK, Client.NODE, new Cost(824e-6, 0, 2.1, 0));
    table.add(Feature.LOCK, Client.REDLOCK, new Cost(100e-6, 0, 0, 0));
    table.add(Feature.PUTS_AT_ONCE, Client.NODE, new Cost(1.26e-3, 0, 2, 0));
    table.end(Feature.PUTS_AT_ONCE, Client.NODE, Reason.TOO_SLOW);
    table.add(Feature.LOCK_BEHIND_GETS, Client.NODE, new Cost(1, 0, 1, 0.5));
    table.add(Feature.LOCK_BEHIND_GETS, Client.NODE, new Cost(1, 0, 1, 0.02));
    table.add(Feature.LIST_LOCKS, Client.LEASECTL, new Cost(0.3, 0, 1, 0));
    table.add(Feature.LIST_LOCKS, Client.LEASECTL, new Cost(0.9, 0, 10, 0));
    table.leaveOut(Client.KAZOO, "python3-kazoo");

    assertThat(table.render("abc", LocalDate.EPOCH))
        .endsWith(
            """
            kazoo is left out, for lack of python3-kazoo.

            | feature | small input | Node | peers |
            |---|---|---:|---:|
            | lock | 2 other locks held | 410 µs ×2 (2) | redlock 100 µs |
            | puts at once, each | 30 puts | 1.3 ms (2) → **too slow** | – |
            | gets that a lock waits for | 10 gets | 50 % → 2 % | – |

            | feature | small input | leasectl |
            |---|---|---:|
            | list locks | 100 locks | 300 ms ×3 (1 → 10) |
            """);
    assertThat(table.hasFailures()).isTrue();
  }
}
