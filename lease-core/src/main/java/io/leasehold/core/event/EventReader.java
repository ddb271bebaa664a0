package io.leasehold.core.event;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Decodes the lease, key and member events written by {@link EventRecorder} or merged by {@link
 * MergedEvents}. Each instance reads one record, on one thread.
 */
public final class EventReader {
  private final ByteBuffer in;
  private long index;
  private long timeMillis;
  private final Consumer<TimedEvent> events;
  private final List<Holder> holders = new ArrayList<>();

  private EventReader(long index, ByteArray record, Consumer<TimedEvent> events) {
    this.index = index;
    this.in = ByteBuffer.wrap(record.array());
    int version = in.get();
    if (version != EventFormat.VERSION) {
      throw new IllegalArgumentException("events of layout " + version);
    }
    this.timeMillis = in.getLong();
    this.events = events;
  }

  /**
   * Reads the events of a record, in order.
   *
   * @param index of the entry, unless the record names several
   * @param record {@link EntryEvents#kept} or {@link EntryEvents#passing}; may be empty
   * @throws IllegalArgumentException if it is damaged, or written by a newer version
   */
  public static void read(long index, ByteArray record, Consumer<TimedEvent> events) {
    if (record.isEmpty()) {
      return;
    }
    try {
      EventReader reader = new EventReader(index, record, events);
      while (reader.in.hasRemaining()) {
        reader.readEvent();
      }
    } catch (BufferUnderflowException | NegativeArraySizeException e) {
      throw new IllegalArgumentException("the events of entry " + index + " end early", e);
    }
  }

  /** Returns when the first entry was proposed, without reading more. */
  public static long timeMillis(ByteArray record) {
    return ByteBuffer.wrap(record.array()).getLong(1);
  }

  private void readEvent() {
    int mark = in.get();
    if (mark == EventFormat.ENTRY) {
      index = in.getLong();
      timeMillis = in.getLong();
      return;
    }
    int ordinal = (int) number();
    switch (mark) {
      case EventFormat.LEASE_GRANTED -> {
        long leaseId = in.getLong();
        Holder holder = holder();
        tell(ordinal, new ClusterEvent.LeaseGranted(leaseId, number(), holder));
      }
      case EventFormat.LEASES_ENDED -> readEnds(ordinal);
      case EventFormat.KEY_ATTACHED -> {
        long leaseId = in.getLong();
        Holder holder = holder();
        tell(ordinal, new ClusterEvent.KeyAttached(leaseId, holder, attachment()));
      }
      case EventFormat.KEY_DETACHED -> {
        EndCause cause = EndCause.of(in.get());
        ClientIdentity by = client();
        long leaseId = in.getLong();
        Holder holder = holder();
        tell(ordinal, new ClusterEvent.KeyDetached(leaseId, holder, attachment(), cause, by));
      }
      case EventFormat.HAND_OVER_ASKED ->
          tell(
              ordinal,
              new ClusterEvent.HandOverAsked(
                  in.getLong(),
                  holder(),
                  attachment(),
                  new HandOverRecord(number(), text(), client(), bytes(), in.getLong(), number()),
                  in.get() != 0));
      case EventFormat.LEADER_CHANGED ->
          tell(ordinal, new ClusterEvent.LeaderChanged(number(), text()));
      case EventFormat.MEMBER_REGISTERED ->
          tell(ordinal, new ClusterEvent.MemberRegistered(text(), text()));
      case EventFormat.MEMBER_LEFT -> tell(ordinal, new ClusterEvent.MemberLeft(text()));
      case EventFormat.STATE_RESTORED -> tell(ordinal, new ClusterEvent.StateRestored());
      default -> throw new IllegalArgumentException("an event of kind " + mark);
    }
  }

  private void readEnds(int firstOrdinal) {
    EndCause cause = EndCause.of(in.get());
    ClientIdentity by = client();
    for (int ordinal = firstOrdinal; in.get() == EventFormat.NEXT; ordinal++) {
      long leaseId = in.getLong();
      Holder holder = holder();
      List<Attachment> keys = List.of();
      while (in.get() == EventFormat.NEXT) {
        keys = keys.isEmpty() ? new ArrayList<>() : keys;
        keys.add(attachment());
      }
      tell(ordinal, new ClusterEvent.LeaseEnded(leaseId, holder, cause, by, keys));
    }
  }

  private void tell(int ordinal, ClusterEvent event) {
    events.accept(new TimedEvent(new EventPosition(index, ordinal), timeMillis, event));
  }

  private Attachment attachment() {
    ByteArray key = bytes();
    long createRevision = number();
    long sinceMillis = in.getLong();
    return new Attachment(key, createRevision, sinceMillis, bytes());
  }

  private ClientIdentity client() {
    String user = text();
    return new ClientIdentity(user, text());
  }

  private Holder holder() {
    int which = in.get();
    if (which == EventWriter.HOLDER_UNKNOWN) {
      return Holder.UNKNOWN;
    }
    if (which >= EventWriter.HOLDER_KNOWN) {
      int position = which - EventWriter.HOLDER_KNOWN;
      if (position >= holders.size()) {
        throw new IllegalArgumentException("a holder that was not described");
      }
      return holders.get(position);
    }
    String user = text();
    long userId = number();
    String host = text();
    String name = text();
    TreeMap<String, String> labels = new TreeMap<>();
    for (long left = number(); left > 0; left--) {
      String label = text();
      labels.put(label, text());
    }
    Holder holder = new Holder(user, userId, host, new Description(name, labels));
    if (holders.size() < EventWriter.HOLDERS_MAX) {
      holders.add(holder);
    }
    return holder;
  }

  private long number() {
    long value = 0;
    for (int shift = 0; ; shift += 7) {
      byte next = in.get();
      value |= (long) (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
  }

  private String text() {
    ByteArray utf8 = bytes();
    return utf8.isEmpty() ? "" : new String(utf8.array(), StandardCharsets.UTF_8);
  }

  private ByteArray bytes() {
    int length = (int) number();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    int from = in.position();
    in.position(from + length);
    return ByteArray.wrap(Arrays.copyOfRange(in.array(), from, from + length));
  }
}
