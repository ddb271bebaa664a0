package io.leasehold.core.key;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Holds the bytes of a key or a value, immutable and ordered as unsigned bytes. Does not copy:
 * callers must not modify an array that they pass in or receive.
 */
public final class ByteArray implements Comparable<ByteArray> {
  private static final int SHOWN_MAX = 256;
  private static final HexFormat HEX = HexFormat.of();

  public static final ByteArray EMPTY = new ByteArray(new byte[0]);

  private final byte[] array;

  private ByteArray(byte[] array) {
    this.array = array;
  }

  /** Returns the array as bytes, without copying it. */
  public static ByteArray wrap(byte[] array) {
    return array.length == 0 ? EMPTY : new ByteArray(array);
  }

  public static ByteArray utf8(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the array itself: not to be changed. */
  public byte[] array() {
    return array;
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  /** Returns the least string above this one: this one followed by a zero byte. */
  public ByteArray successor() {
    return new ByteArray(Arrays.copyOf(array, array.length + 1));
  }

  /** Returns this, followed by a text in UTF-8. */
  public ByteArray plus(String suffix) {
    byte[] end = utf8(suffix).array;
    byte[] joined = Arrays.copyOf(array, array.length + end.length);
    System.arraycopy(end, 0, joined, array.length, end.length);
    return new ByteArray(joined);
  }

  /** Returns whether the bytes from one position up to another are those of an ASCII text. */
  boolean hasBetween(int from, int to, String text) {
    return to - from == text.length()
        && Arrays.equals(array, from, to, utf8(text).array, 0, text.length());
  }

  public boolean startsWith(ByteArray prefix) {
    return array.length >= prefix.array.length
        && Arrays.equals(array, 0, prefix.array.length, prefix.array, 0, prefix.array.length);
  }

  @Override
  public int compareTo(ByteArray other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ByteArray that && Arrays.equals(array, that.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /**
   * Returns a human-readable prefix: printable ASCII as it is and the rest as hexadecimal escapes.
   */
  @Override
  public String toString() {
    int shown = Math.min(array.length, SHOWN_MAX);
    StringBuilder text = new StringBuilder(shown);
    for (int i = 0; i < shown; i++) {
      byte b = array[i];
      if (b >= 0x20 && b < 0x7f && b != '\\') {
        text.append((char) b);
      } else {
        text.append("\\x").append(HEX.toHexDigits(b));
      }
    }
    if (shown < array.length) {
      text.append("... (").append(array.length).append(" bytes)");
    }
    return text.toString();
  }
}
