package io.leasehold.core.event;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.Attachment;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.lease.Holder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes cluster events for {@link EventRecorder} into a growable, reusable array. A small number
 * takes one byte, and a repeated holder at most two. One thread.
 */
final class EventWriter {
  /** Holders that may be referred to by their position. */
  static final int HOLDERS_MAX = 64;

  /** Tags for a holder that is unknown, or whose description follows. */
  static final int HOLDER_UNKNOWN = 0;

  static final int HOLDER_NEW = 1;

  /** Offset added to the position of a holder that was already written. */
  static final int HOLDER_KNOWN = 2;

  private static final int CAPACITY_INITIAL = 256;
  private static final int CAPACITY_KEPT_MAX = 256 << 10;
  private static final int NUMBER_BYTES_MAX = 10;

  private final List<Holder> holders = new ArrayList<>();
  private byte[] bytes = new byte[CAPACITY_INITIAL];
  private int length;

  int length() {
    return length;
  }

  void clear() {
    if (bytes.length > CAPACITY_KEPT_MAX) {
      bytes = new byte[CAPACITY_INITIAL];
    }
    length = 0;
    holders.clear();
  }

  ByteArray toBytes() {
    return length == 0 ? ByteArray.EMPTY : ByteArray.wrap(Arrays.copyOf(bytes, length));
  }

  void putByte(int value) {
    reserve(1);
    bytes[length++] = (byte) value;
  }

  /** Writes a non-negative number in a variable-length encoding. */
  void putNumber(long value) {
    reserve(NUMBER_BYTES_MAX);
    long rest = value;
    while ((rest & ~0x7fL) != 0) {
      bytes[length++] = (byte) (rest | 0x80);
      rest >>>= 7;
    }
    bytes[length++] = (byte) rest;
  }

  /** Writes an arbitrary 64-bit number, such as a lease ID. */
  void putLong(long value) {
    reserve(Long.BYTES);
    for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      bytes[length++] = (byte) (value >>> shift);
    }
  }

  void putBytes(ByteArray value) {
    putArray(value.array());
  }

  void putText(String text) {
    if (!isAscii(text)) {
      putArray(text.getBytes(StandardCharsets.UTF_8));
      return;
    }
    putNumber(text.length());
    reserve(text.length());
    for (int i = 0; i < text.length(); i++) {
      bytes[length++] = (byte) text.charAt(i);
    }
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > Byte.MAX_VALUE) {
        return false;
      }
    }
    return true;
  }

  private void putArray(byte[] value) {
    putNumber(value.length);
    reserve(value.length);
    System.arraycopy(value, 0, bytes, length, value.length);
    length += value.length;
  }

  void putClient(ClientIdentity client) {
    putText(client.user());
    putText(client.address());
  }

  void putAttachment(Attachment attachment) {
    putBytes(attachment.key());
    putNumber(attachment.createRevision());
    putLong(attachment.sinceMillis());
    putBytes(attachment.value());
  }

  void putHandOver(ClusterEvent.HandOverAsked asked) {
    putLong(asked.leaseId());
    putHolder(asked.holder());
    putAttachment(asked.key());
    HandOverRecord request = asked.request();
    putNumber(request.token());
    putText(request.reason());
    putClient(request.by());
    putBytes(request.to());
    putLong(request.millis());
    putNumber(request.withinMillis());
    putByte(asked.isOverdue() ? 1 : 0);
  }

  void putHolder(Holder holder) {
    if (holder.equals(Holder.UNKNOWN)) {
      putByte(HOLDER_UNKNOWN);
      return;
    }
    // Leases that end together usually have the same holder as the previous one.
    int position = holders.lastIndexOf(holder);
    if (position >= 0) {
      putByte(HOLDER_KNOWN + position);
      return;
    }
    putByte(HOLDER_NEW);
    putText(holder.user());
    putNumber(holder.userId());
    putText(holder.host());
    putText(holder.description().name());
    putNumber(holder.description().labels().size());
    holder
        .description()
        .labels()
        .forEach(
            (label, value) -> {
              putText(label);
              putText(value);
            });
    if (holders.size() < HOLDERS_MAX) {
      holders.add(holder);
    }
  }

  private void reserve(int more) {
    if (length + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length + more, bytes.length * 2));
    }
  }
}
