package io.leasehold.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;

/**
 * Converts between any bytes and strings without loss. A byte that is not part of valid UTF-8
 * becomes an unpaired surrogate.
 */
public final class RawText {
  private static final int ESCAPE = 0xdc00;

  private RawText() {}

  /** Returns the string that stands for some bytes. */
  public static String of(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
    }
    return out.flip().toString();
  }

  /** Returns the bytes that a string stands for. */
  public static ByteString bytes(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    for (int point : text.codePoints().toArray()) {
      if (point < 0x80 || isEscape(point)) {
        out.write(point);
      } else {
        out.writeBytes(Character.toString(point).getBytes(UTF_8));
      }
    }
    return ByteString.copyFrom(out.toByteArray());
  }

  /** Returns whether a string stands for valid UTF-8. */
  public static boolean isUtf8(String text) {
    return text.codePoints().noneMatch(RawText::isEscape);
  }

  private static boolean isEscape(int point) {
    return (point & ~0xff) == ESCAPE;
  }
}
