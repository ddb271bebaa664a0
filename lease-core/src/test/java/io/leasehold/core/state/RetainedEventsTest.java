package io.leasehold.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.event.ClusterEvent;
import io.leasehold.core.event.EndCause;
import io.leasehold.core.event.EventPosition;
import io.leasehold.core.event.EventReader;
import io.leasehold.core.event.MergedEvents;
import io.leasehold.core.event.TimedEvent;
import io.leasehold.core.lease.Holder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RetainedEventsTest {

  private final MemoryStore store = new MemoryStore();
  private final RetainedEvents retained = new RetainedEvents(store);

  private void retain(long index, List<ClusterEvent> events) {
    store.putEvents(
        index,
        MergedEvents.write(
            IntStream.range(0, events.size())
                .mapToObj(i -> new TimedEvent(new EventPosition(index, i), 0, events.get(i)))
                .toList()));
    retained.takeOver(index, index + 1);
  }

  private List<TimedEvent> stored() {
    List<TimedEvent> events = new ArrayList<>();
    store.forEachEvents((index, record) -> EventReader.read(index, record, events::add));
    return events;
  }

  @Test
  void leaseWithoutKeysLeavesNoRecord() {
    retain(
        1,
        List.of(
            new ClusterEvent.LeaseEnded(
                1, Holder.UNKNOWN, EndCause.EXPIRED, ClientIdentity.NONE, List.of())));
    assertThat(store.events(0, 2)).isEmpty();
    assertThat(retained.bytes()).isZero();
  }

  @Test
  void supersededEventsAreEvictedBeforeAnOlderRareOne() {
    int records = 64;
    ClusterEvent frequent =
        new ClusterEvent.MemberLeft("m".repeat((int) (RetainedEvents.BYTES_MAX / records)));
    ClusterEvent rare = new ClusterEvent.StateRestored();
    retain(1, List.of(rare, frequent));
    for (int index = 2; index <= records; index++) {
      retain(index, List.of(frequent));
    }
    assertThat(stored().stream().map(event -> event.position().index()))
        .hasSize(1 + LatestEventSelector.EVENTS_MAX)
        .startsWith(1L)
        .endsWith((long) records);
    RetainedEvents reloaded = new RetainedEvents(store);
    store.forEachEvents(reloaded::count);
    assertThat(reloaded.hash()).isEqualTo(retained.hash());
  }
}
