package io.leasehold.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Holds the immutable bytes of a key or value. Compares them unsigned, as the cluster orders keys.
 */
public final class Bytes implements Comparable<Bytes> {
  private static final Bytes EMPTY = new Bytes(new byte[0]);
  private static final Bytes ZERO = new Bytes(new byte[1]);

  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the empty byte sequence. */
  public static Bytes empty() {
    return EMPTY;
  }

  /** Returns the bytes of a text in UTF-8. */
  public static Bytes of(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a copy of an array. */
  public static Bytes copyOf(byte[] bytes) {
    return new Bytes(bytes.clone());
  }

  /** Returns a copy as an array. */
  public byte[] toArray() {
    return bytes.clone();
  }

  /** Decodes these bytes as UTF-8, replacing invalid sequences. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Returns the length in bytes. */
  public int size() {
    return bytes.length;
  }

  /** Returns whether these bytes begin with a prefix. */
  public boolean startsWith(Bytes prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.equals(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length);
  }

  /** Returns these bytes with the given ones appended. */
  public Bytes plus(Bytes more) {
    byte[] both = Arrays.copyOf(bytes, bytes.length + more.bytes.length);
    System.arraycopy(more.bytes, 0, both, bytes.length, more.bytes.length);
    return new Bytes(both);
  }

  /** Returns the bytes from the given index, inclusive, to the end. */
  public Bytes from(int begin) {
    return new Bytes(Arrays.copyOfRange(bytes, begin, bytes.length));
  }

  /**
   * Returns the first key after all keys with this prefix. If there is none, returns one zero byte,
   * which means the end of the key space.
   */
  public Bytes prefixEnd() {
    for (int i = bytes.length - 1; i >= 0; i--) {
      if (bytes[i] != (byte) 0xff) {
        byte[] end = Arrays.copyOf(bytes, i + 1);
        end[i]++;
        return new Bytes(end);
      }
    }
    return ZERO;
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** The bytes as text. */
  @Override
  public String toString() {
    return text();
  }
}
