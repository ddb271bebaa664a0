package io.leasehold.jepsen.client;

import com.google.protobuf.ByteString;
import io.leasehold.jepsen.trace.Sizes;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands a short name such as {@code v7*500000;} to an incompressible value of that size, and
 * back. Traces hold only the names. Thread-safe.
 */
public final class PaddedValues {
  private static final Pattern NAME = Pattern.compile("\\w+\\*(\\d{1,7});");
  private static final int NAME_BYTES_MAX = 40;
  private static final int OFFSETS = 8 << 20;
  private static final ByteString NOISE = noise();

  private PaddedValues() {}

  private static ByteString noise() {
    byte[] bytes = new byte[OFFSETS + Sizes.VALUE_BYTES_MAX];
    new SplittableRandom(0).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /** Returns the name of a value that begins with a word and has a size. */
  public static String name(String word, int bytes) {
    return word + "*" + bytes + ";";
  }

  /** Returns the bytes to send. Any text but a name stands for itself. */
  static ByteString expand(String text) {
    ByteString start = ByteString.copyFromUtf8(text);
    Matcher name = NAME.matcher(text);
    if (!name.matches()) {
      return start;
    }
    int size = Math.min(Integer.parseInt(name.group(1)), Sizes.VALUE_BYTES_MAX);
    int offset = new SplittableRandom(text.hashCode()).nextInt(OFFSETS);
    return start.concat(NOISE.substring(offset, offset + Math.max(0, size - start.size())));
  }

  /** Returns the text to record. A value with a wrong byte gets a text that no client wrote. */
  static String shorten(ByteString value) {
    Matcher name =
        NAME.matcher(value.substring(0, Math.min(value.size(), NAME_BYTES_MAX)).toStringUtf8());
    if (!name.lookingAt()) {
      return value.toStringUtf8();
    }
    boolean isIntact =
        expand(name.group())
            .substring(name.end())
            .asReadOnlyByteBuffer()
            .equals(value.substring(name.end()).asReadOnlyByteBuffer());
    return isIntact ? name.group() : name.group() + " damaged";
  }
}
