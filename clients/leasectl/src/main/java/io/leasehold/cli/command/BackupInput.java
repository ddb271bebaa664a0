package io.leasehold.cli.command;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Recognises what kind of file was given as a backup, and unpacks a gzipped one into a temporary
 * file. One thread.
 */
final class BackupInput implements Closeable {
  /** Identifies a format by the bytes at an offset. */
  private record Signature(int offset, String hex) {
    boolean isIn(byte[] head) {
      byte[] magic = HexFormat.of().parseHex(hex);
      int end = offset + magic.length;
      return head.length >= end && Arrays.equals(head, offset, end, magic, 0, magic.length);
    }
  }

  private static final Signature GZIP = new Signature(0, "1f8b");

  /** A bbolt file begins with two meta pages, of which one is enough. */
  private static final List<Signature> BOLT =
      List.of(new Signature(16, "edda0ced"), new Signature(4096 + 16, "edda0ced"));

  private static final Map<Signature, String> OTHERS =
      Map.of(
          new Signature(0, "28b52ffd"), "is compressed with zstd; run unzstd first",
          new Signature(0, "fd377a585a00"), "is compressed with xz; run unxz first",
          new Signature(0, "425a68"), "is compressed with bzip2; run bunzip2 first",
          new Signature(0, "04224d18"), "is compressed with lz4; run unlz4 first",
          new Signature(0, "1f8b"), "is compressed twice; run gunzip first",
          new Signature(0, "504b0304"), "is a zip archive; extract the backup first",
          new Signature(257, "7573746172"), "is a tar archive; extract the backup first");

  private static final int HEAD_BYTES = 8192;
  private static final int BUFFER_BYTES = 1 << 16;

  private final Path path;
  private final boolean isTemporary;

  private BackupInput(Path path, boolean isTemporary) {
    this.path = path;
    this.isTemporary = isTemporary;
  }

  /**
   * Opens a file that looks like a backup, and otherwise throws an exception that says what it is.
   */
  static BackupInput open(Path file, ProgressReport progress) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("this is a directory, not a backup file");
    }
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException(
          "a backup cannot be read from a pipe or a device; save it to a file first");
    }
    byte[] head = head(Files.newInputStream(file));
    if (!GZIP.isIn(head)) {
      requireBackup(head);
      return new BackupInput(file, false);
    }
    progress.stage("Unpacking " + file);
    try {
      requireBackup(head(new GZIPInputStream(Files.newInputStream(file))));
      return unpack(file);
    } catch (EOFException e) {
      throw new IOException("the gzip file is truncated", e);
    } catch (ZipException e) {
      throw new IOException("the gzip file is damaged (" + e.getMessage() + ")", e);
    }
  }

  private static byte[] head(InputStream stream) throws IOException {
    try (InputStream in = stream) {
      return in.readNBytes(HEAD_BYTES);
    }
  }

  private static void requireBackup(byte[] head) throws IOException {
    if (BOLT.stream().noneMatch(signature -> signature.isIn(head))) {
      throw new IOException(
          "the file "
              + OTHERS.entrySet().stream()
                  .filter(format -> format.getKey().isIn(head))
                  .map(Map.Entry::getValue)
                  .findFirst()
                  .orElse(
                      head.length == 0
                          ? "is empty"
                          : "is not a Leasehold or etcd backup, or its header is damaged"));
    }
  }

  private static BackupInput unpack(Path file) throws IOException {
    // Only its owner may read the temporary file.
    BackupInput input = new BackupInput(Files.createTempFile("leasectl", ".db"), true);
    input.path.toFile().deleteOnExit();
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file), BUFFER_BYTES);
        OutputStream out = Files.newOutputStream(input.path)) {
      in.transferTo(out);
    } catch (IOException e) {
      input.close();
      throw e instanceof EOFException || e instanceof ZipException
          ? e
          : new IOException(
              "cannot unpack it into "
                  + input.path.getParent()
                  + " ("
                  + FileErrors.reason(e)
                  + "); run gunzip first",
              e);
    }
    // The age of an etcd snapshot is that of its file.
    Files.setLastModifiedTime(input.path, Files.getLastModifiedTime(file));
    return input;
  }

  /** Returns the uncompressed backup. */
  Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    if (isTemporary) {
      Files.deleteIfExists(path);
    }
  }
}
