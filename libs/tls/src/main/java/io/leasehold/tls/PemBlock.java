package io.leasehold.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Predicate;

/**
 * Holds one block of a PEM file, from its BEGIN line to its END line.
 *
 * <p>Files are accepted as editors and tools leave them: with a byte-order mark, in UTF-16, with
 * any line ends, and with text before, between and after the blocks.
 *
 * @param type the label of the BEGIN line, such as CERTIFICATE
 * @param isEncrypted whether the block is password-protected
 */
@SuppressWarnings("ArrayRecordComponent") // blocks are neither compared nor changed
record PemBlock(String type, boolean isEncrypted, byte[] content) {
  private static final String BEGIN = "-----BEGIN ";
  private static final String DASHES = "-----";

  /** Heads the block of a key that an old OpenSSL has encrypted. */
  private static final String ENCRYPTED = "ENCRYPTED";

  /**
   * Returns the blocks of a file in their order; none if it is not PEM.
   *
   * @param text the file, one character a byte
   * @throws TlsException if a block is damaged
   */
  static List<PemBlock> listOf(Path file, String text) throws TlsException {
    // In UTF-16, each PEM character has a zero byte next to it.
    String plain = text.replace("\0", "");
    List<PemBlock> blocks = new ArrayList<>();
    int begin = plain.indexOf(BEGIN);
    while (begin >= 0) {
      int typeBegin = begin + BEGIN.length();
      int typeEnd = plain.indexOf(DASHES, typeBegin);
      String type = typeEnd < 0 ? "" : plain.substring(typeBegin, typeEnd);
      int end = plain.indexOf("-----END " + type + DASHES, typeBegin);
      if (typeEnd < 0 || end < 0) {
        throw new TlsException(file + ": ends in the middle of a block; copy the whole file");
      }
      blocks.add(of(file, type, plain.substring(typeEnd + DASHES.length(), end)));
      begin = plain.indexOf(BEGIN, end);
    }
    return blocks;
  }

  /** Returns the content of the blocks with a matching type, or the whole file if it is DER. */
  static List<byte[]> contents(Path file, String text, Predicate<String> isWanted)
      throws TlsException {
    List<PemBlock> blocks = listOf(file, text);
    if (blocks.isEmpty() && !text.isEmpty() && text.charAt(0) == Der.SEQUENCE) {
      return List.of(text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return blocks.stream()
        .filter(block -> isWanted.test(block.type()))
        .map(PemBlock::content)
        .toList();
  }

  private static PemBlock of(Path file, String type, String body) throws TlsException {
    StringBuilder encoded = new StringBuilder(body.length());
    boolean isEncrypted = type.startsWith(ENCRYPTED);
    for (String line : body.split("[\r\n]+", -1)) {
      if (line.indexOf(':') >= 0) {
        isEncrypted |= line.contains(ENCRYPTED);
      } else {
        encoded.append(line);
      }
    }
    try {
      byte[] content = Base64.getMimeDecoder().decode(encoded.toString());
      return new PemBlock(type, isEncrypted, content);
    } catch (IllegalArgumentException e) {
      throw new TlsException(file + ": the block " + type + " is damaged; copy the file again");
    }
  }
}
