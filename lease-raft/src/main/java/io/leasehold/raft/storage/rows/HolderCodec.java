package io.leasehold.raft.storage.rows;

import io.leasehold.core.command.Description;
import io.leasehold.core.lease.Holder;
import io.leasehold.raft.storage.db.DamagedValueException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Encodes a lease holder for storage, as length-prefixed strings: user, host and name, then
 * alternating label names and values. The user ID is a separate field of the lease's value.
 * Stateless.
 */
final class HolderCodec {
  /** User, host and name. */
  private static final int FIXED_TEXTS = 3;

  private HolderCodec() {}

  static byte[] encode(Holder holder) {
    List<byte[]> texts = new ArrayList<>();
    texts.add(utf8(holder.user()));
    texts.add(utf8(holder.host()));
    texts.add(utf8(holder.description().name()));
    holder
        .description()
        .labels()
        .forEach(
            (label, value) -> {
              texts.add(utf8(label));
              texts.add(utf8(value));
            });
    int bytes = 0;
    for (byte[] text : texts) {
      bytes += Integer.BYTES + text.length;
    }
    ByteBuffer buffer = ByteBuffer.allocate(bytes);
    for (byte[] text : texts) {
      buffer.putInt(text.length).put(text);
    }
    return buffer.array();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Decodes the remaining bytes of a buffer. */
  static Holder decode(long userId, ByteBuffer buffer) {
    try {
      List<String> texts = new ArrayList<>();
      while (buffer.hasRemaining()) {
        int length = buffer.getInt();
        if (length < 0 || length > buffer.remaining()) {
          throw new DamagedValueException("a holder field of " + length + " bytes");
        }
        byte[] text = new byte[length];
        buffer.get(text);
        texts.add(new String(text, StandardCharsets.UTF_8));
      }
      if (texts.size() < FIXED_TEXTS || texts.size() % 2 == 0) {
        throw new DamagedValueException("a holder of " + texts.size() + " texts");
      }
      TreeMap<String, String> labels = new TreeMap<>();
      for (int i = FIXED_TEXTS; i < texts.size(); i += 2) {
        labels.put(texts.get(i), texts.get(i + 1));
      }
      return new Holder(texts.get(0), userId, texts.get(1), new Description(texts.get(2), labels));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new DamagedValueException("a holder that cannot be read: " + e.getMessage());
    }
  }
}
