package io.leasehold.core.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EventReaderTest {

  private static List<TimedEvent> read(ByteArray record) {
    List<TimedEvent> events = new ArrayList<>();
    EventReader.read(1, record, events::add);
    return events;
  }

  @ParameterizedTest
  @CsvSource({
    "02,'',layout 2",
    "01,6300,kind 99",
    "01,020063,cause 99",
    "01,0100000000000000000102,not described",
    "01,070005,end early",
    "01,0700ffffffff0f,end early"
  })
  void damagedRecordIsRejected(String layout, String events, String why) {
    ByteArray record =
        ByteArray.wrap(HexFormat.of().parseHex(layout + "00".repeat(Long.BYTES) + events));
    assertThatIllegalArgumentException().isThrownBy(() -> read(record)).withMessageContaining(why);
  }

  @Test
  void emptyRecordHasNoEvents() {
    assertThat(read(ByteArray.EMPTY)).isEmpty();
    assertThat(MergedEvents.isMerged(ByteArray.EMPTY)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "deploy", "déploy 🚀", "\u007f", "\u0080"})
  void textIsWrittenAsUtf8(String text) {
    EventWriter asText = new EventWriter();
    EventWriter asBytes = new EventWriter();
    asText.putText(text.repeat(300));
    asBytes.putBytes(ByteArray.utf8(text.repeat(300)));
    assertThat(asText.toBytes()).isEqualTo(asBytes.toBytes());
  }

  @Test
  void recordMayHaveMoreHoldersThanItCanReferTo() {
    List<Attachment> keys =
        List.of(Attachment.of(ByteArray.utf8("a")), Attachment.of(ByteArray.utf8("b")));
    HandOverRecord request =
        new HandOverRecord(1, "why", ClientIdentity.NONE, ByteArray.EMPTY, 2, 3);
    List<TimedEvent> events = new ArrayList<>();
    for (int i = 1; i <= 3 * EventWriter.HOLDERS_MAX; i++) {
      Holder holder = Holder.ofUser(i);
      events.add(
          new TimedEvent(
              new EventPosition(i, 0),
              i,
              new ClusterEvent.HandOverAsked(i, holder, keys.get(0), request, i % 2 == 0)));
      events.add(
          new TimedEvent(
              new EventPosition(i, 1),
              i,
              new ClusterEvent.LeaseEnded(i, holder, EndCause.EXPIRED, ClientIdentity.NONE, keys)));
    }
    assertThat(read(MergedEvents.write(events))).isEqualTo(events);
  }

  @Test
  void grantsAreNotStored() {
    TimedEvent grant =
        new TimedEvent(
            new EventPosition(1, 0), 0, new ClusterEvent.LeaseGranted(1, 1, Holder.UNKNOWN));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> MergedEvents.write(List.of(grant)))
        .withMessageContaining("not stored");
  }
}
