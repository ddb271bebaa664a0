package io.leasehold.server.config;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a configuration file in any Unicode encoding that editors use. */
final class TextFile {
  /** What a file may begin with to name its encoding; no part of the text. */
  private static final char BYTE_ORDER_MARK = '\ufeff';

  private TextFile() {}

  /**
   * Reads a file.
   *
   * @throws CharacterCodingException if it is in no such encoding; the message names the line
   */
  static String read(Path path) throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    Charset encoding = encoding(bytes);
    CharsetDecoder decoder =
        encoding
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPORT)
            .onUnmappableCharacter(CodingErrorAction.REPORT);
    ByteBuffer input = ByteBuffer.wrap(bytes);
    CharBuffer text;
    try {
      text = decoder.decode(input);
    } catch (CharacterCodingException e) {
      throw new ForeignTextException(lineAt(bytes, input.position()), encoding);
    }
    boolean isMarked = text.length() > 0 && text.charAt(0) == BYTE_ORDER_MARK;
    return text.subSequence(isMarked ? 1 : 0, text.length()).toString();
  }

  /** Detects the encoding from the first bytes: a byte order mark, or the zero bytes of UTF-16. */
  private static Charset encoding(byte[] bytes) {
    int first = bytes.length < 2 ? -1 : bytes[0] & 0xff;
    int second = bytes.length < 2 ? -1 : bytes[1] & 0xff;
    if ((first == 0xff && second == 0xfe) || (first > 0 && second == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if ((first == 0xfe && second == 0xff) || (first == 0 && second > 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  private static int lineAt(byte[] bytes, int position) {
    int line = 1;
    for (int i = 0; i < position; i++) {
      line += bytes[i] == '\n' ? 1 : 0;
    }
    return line;
  }

  /** Reports where a file is in an encoding that would have to be guessed, such as Latin-1. */
  private static final class ForeignTextException extends CharacterCodingException {
    private static final long serialVersionUID = 1;

    private final String message;

    ForeignTextException(int line, Charset expected) {
      this.message = "line " + line + " is not valid " + expected.name();
    }

    @Override
    public String getMessage() {
      return message;
    }
  }
}
