package io.leasehold.server.insight.holders;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests histories that a test cluster cannot easily produce. */
final class HoldHistoryTest {
  private static final ByteArray NAME = ByteArray.utf8("x");

  /** Returns the end of a key that joined the queue at the time 1. */
  private static LeasedKey.End end(long token, long millis, long entry) {
    Attachment key = new Attachment(NAME.plus("/" + token), token, 1, ByteArray.EMPTY);
    return new LeasedKey.End(
        new LeasedKey(token, Holder.UNKNOWN, key),
        EndCause.EXPIRED,
        ClientIdentity.NONE,
        millis,
        entry);
  }

  private static List<String> holders(boolean isCut, LeasedKey.End... ends) {
    return new HoldHistory(WaitRule.ONE_QUEUE, List.of(ends), isCut)
        .formerHolders(List.of(), (key, mayBeRecipe) -> false, 10).stream()
            .map(end -> end.leased().token() + " from " + end.leased().acquiredMillis())
            .toList();
  }

  @Test
  void aWaiterThatExpiredTogetherWithTheHolderNeverHeld() {
    assertThat(holders(false, end(2, 50, 7), end(1, 50, 7))).containsExactly("1 from 1");
  }

  @Test
  void holdersInOneRecordOfATrimmedLogAreAllListed() {
    assertThat(holders(false, end(2, 60, 7), end(1, 50, 7)))
        .containsExactly("2 from 50", "1 from 1");
  }

  @Test
  void theOldestEndThatWasReadMayHaveAPredecessor() {
    assertThat(holders(true, end(2, 60, 8), end(1, 50, 7)))
        .containsExactly("2 from 50", "1 from 0");
  }
}
