package io.leasehold.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Encodes values in DER, the binary form of certificates and keys (X.690), and finds parts of
 * encoded values. Stateless.
 */
final class Der {
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  private static final int BOOLEAN = 0x01;
  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int NULL = 0x05;
  private static final int OBJECT_IDENTIFIER = 0x06;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int CONTEXT = 0x80;
  private static final int CONSTRUCTED = 0x20;

  private static final int SHORT_LENGTH_MAX = 0x7f;
  private static final int BITS_OF_IDENTIFIER = 7;

  /** From this year on certificates write years with four digits. */
  private static final int GENERALIZED_FROM_YEAR = 2050;

  private static final DateTimeFormatter UTC =
      DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final DateTimeFormatter GENERALIZED =
      DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Der() {}

  /** Returns a value of any kind: its tag, its length, and its parts one after the other. */
  static byte[] value(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    byte[] size = length <= SHORT_LENGTH_MAX ? new byte[0] : minimal(length);
    byte[] encoded = new byte[2 + size.length + length];
    encoded[0] = (byte) tag;
    encoded[1] = (byte) (size.length == 0 ? length : CONTEXT | size.length);
    System.arraycopy(size, 0, encoded, 2, size.length);
    int at = 2 + size.length;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, encoded, at, part.length);
      at += part.length;
    }
    return encoded;
  }

  /** Returns a length in as few bytes as it takes. */
  private static byte[] minimal(int length) {
    byte[] bytes = BigInteger.valueOf(length).toByteArray();
    return bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes;
  }

  static byte[] sequence(byte[]... parts) {
    return value(SEQUENCE, parts);
  }

  static byte[] sequence(List<byte[]> parts) {
    return value(SEQUENCE, parts.toArray(byte[][]::new));
  }

  static byte[] integer(BigInteger number) {
    return value(INTEGER, number.toByteArray());
  }

  static byte[] integer(long number) {
    return integer(BigInteger.valueOf(number));
  }

  static byte[] octets(byte[] content) {
    return value(OCTET_STRING, content);
  }

  /** Returns a bit string with the given number of unused bits in its last byte. */
  static byte[] bits(int unusedBits, byte... content) {
    return value(BIT_STRING, new byte[] {(byte) unusedBits}, content);
  }

  static byte[] isTrue() {
    return value(BOOLEAN, new byte[] {(byte) 0xff});
  }

  static byte[] nothing() {
    return value(NULL);
  }

  /** Returns a value with a context-specific tag. */
  static byte[] numbered(int number, boolean isConstructed, byte[]... parts) {
    return value(CONTEXT | (isConstructed ? CONSTRUCTED : 0) | number, parts);
  }

  /**
   * Returns an object identifier.
   *
   * @param dotted such as {@code 2.5.29.15}
   */
  static byte[] identifier(String dotted) {
    String[] arcs = dotted.split("\\.", -1);
    byte[][] parts = new byte[arcs.length - 1][];
    parts[0] = base128(Integer.parseInt(arcs[0]) * 40 + Integer.parseInt(arcs[1]));
    for (int i = 2; i < arcs.length; i++) {
      parts[i - 1] = base128(Integer.parseInt(arcs[i]));
    }
    return value(OBJECT_IDENTIFIER, parts);
  }

  private static byte[] base128(long arc) {
    int bytes = 1;
    while (arc >>> (bytes * BITS_OF_IDENTIFIER) != 0) {
      bytes++;
    }
    byte[] encoded = new byte[bytes];
    for (int i = 0; i < bytes; i++) {
      long rest = arc >>> ((bytes - 1 - i) * BITS_OF_IDENTIFIER);
      encoded[i] = (byte) ((rest & 0x7f) | (i < bytes - 1 ? 0x80 : 0));
    }
    return encoded;
  }

  /** Returns an instant, to the second. */
  static byte[] time(Instant instant) {
    boolean isLong = instant.atZone(ZoneOffset.UTC).getYear() >= GENERALIZED_FROM_YEAR;
    String text = (isLong ? GENERALIZED : UTC).format(instant);
    return value(isLong ? GENERALIZED_TIME : UTC_TIME, text.getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Returns what a value holds, without its tag and its length.
   *
   * @throws IllegalArgumentException if the bytes are not a DER value
   */
  static byte[] content(byte[] encoded) {
    int begin = contentBegin(encoded, 0);
    return Arrays.copyOfRange(encoded, begin, valueEnd(encoded, 0));
  }

  /**
   * Returns the first part with a tag among those that a sequence holds; empty if there is none.
   */
  static byte[] part(byte[] sequence, int tag) {
    int at = contentBegin(sequence, 0);
    int end = valueEnd(sequence, 0);
    while (at < end) {
      int next = valueEnd(sequence, at);
      if ((sequence[at] & 0xff) == tag) {
        return Arrays.copyOfRange(sequence, at, next);
      }
      at = next;
    }
    return new byte[0];
  }

  /** Returns a context-specific, constructed tag. */
  static int numberedTag(int number) {
    return CONTEXT | CONSTRUCTED | number;
  }

  private static int contentBegin(byte[] encoded, int at) {
    if (at + 2 > encoded.length) {
      throw new IllegalArgumentException("a value is cut off");
    }
    int first = encoded[at + 1] & 0xff;
    return at + 2 + (first <= SHORT_LENGTH_MAX ? 0 : first & SHORT_LENGTH_MAX);
  }

  /**
   * Finds the end of a value.
   *
   * @throws IllegalArgumentException if it extends past the end of the input
   */
  private static int valueEnd(byte[] encoded, int at) {
    int begin = contentBegin(encoded, at);
    long length = encoded[at + 1] & 0xff;
    if (length > SHORT_LENGTH_MAX) {
      length = 0;
      for (int i = at + 2; i < begin && i < encoded.length; i++) {
        length = (length << Byte.SIZE) | (encoded[i] & 0xff);
      }
    }
    if (length < 0 || begin + length > encoded.length) {
      throw new IllegalArgumentException("a value is cut off");
    }
    return (int) (begin + length);
  }
}
