package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventPosition;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LatestEventSelectorTest {

  private final List<TimedEvent> events = new ArrayList<>();

  private void add(ClusterEvent event) {
    events.add(new TimedEvent(new EventPosition(events.size(), 0), 0, event));
  }

  private void delete(String key, long token) {
    add(
        new ClusterEvent.KeyDetached(
            1,
            Holder.UNKNOWN,
            new Attachment(ByteArray.utf8(key), token, 0, ByteArray.EMPTY),
            EndCause.DELETED,
            ClientIdentity.NONE));
  }

  @Test
  void eachKindOfEventKeepsItsLatest() {
    add(new ClusterEvent.MemberLeft("a"));
    for (int term = 0; term <= LatestEventSelector.EVENTS_MAX; term++) {
      add(new ClusterEvent.LeaderChanged(term, "b"));
    }
    assertThat(new LatestEventSelector().select(events))
        .hasSize(events.size() - 1)
        .doesNotContain(events.get(1));
  }

  @ParameterizedTest
  @CsvSource({"lock/1,5,1", "lock/1,0,2", "service/host,5,2", "plain,5,2"})
  void onlyAWaiterBehindAKnownHolderIsDropped(String key, long holderToken, int kept) {
    delete(key, 9);
    delete(key, holderToken);
    assertThat(new LatestEventSelector().select(events)).hasSize(kept).contains(events.get(1));
  }
}
