package io.leasehold.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * Verifies the SHA-256 digest at the end of a backup. The rest is pages of at least 512 bytes, so
 * the length shows whether there is a digest. Stateless.
 */
public final class Digest {
  static final int BYTES = 32;

  private static final int SECTOR_BYTES = 512;
  private static final int BUFFER_BYTES = 1 << 20;

  private Digest() {}

  /** Tells whether a file of this length ends with a digest. */
  public static boolean isExpected(long fileBytes) {
    return fileBytes % SECTOR_BYTES == BYTES;
  }

  /**
   * Reads a whole file, and returns its SHA-256, as {@code sha256sum} does.
   *
   * @throws BackupException if the file has none, or it does not match the content
   */
  @CanIgnoreReturnValue
  static byte[] check(Path file) throws IOException {
    long left = Files.size(file) - BYTES;
    if (!isExpected(left + BYTES)) {
      throw new BackupException(
          "the file has no checksum at its end: it is truncated, or it was copied from etcd's data directory"
              + " (restore such a copy with --skip-hash-check)");
    }
    MessageDigest digest = begin();
    try (InputStream in = Files.newInputStream(file)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      while (left > 0) {
        int read = in.read(buffer, 0, (int) Math.min(buffer.length, left));
        if (read < 0) {
          throw new BackupException("the file shrank while it was being read");
        }
        digest.update(buffer, 0, read);
        left -= read;
      }
      byte[] expected = in.readNBytes(BYTES);
      byte[] found = copy(digest).digest();
      if (!Arrays.equals(found, expected)) {
        throw new BackupException("the file is damaged: its content does not match its checksum");
      }
      return digest.digest(expected);
    }
  }

  /** As {@link #check}, for a file that need not end with a digest. */
  static byte[] of(Path file) throws IOException {
    try (DigestInputStream in = new DigestInputStream(Files.newInputStream(file), begin())) {
      in.transferTo(OutputStream.nullOutputStream());
      return in.getMessageDigest().digest();
    }
  }

  private static MessageDigest copy(MessageDigest digest) {
    try {
      return (MessageDigest) digest.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's SHA-256 can be cloned", e);
    }
  }

  static MessageDigest begin() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
