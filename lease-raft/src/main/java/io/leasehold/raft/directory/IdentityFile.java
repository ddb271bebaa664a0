package io.leasehold.raft.directory;

import io.leasehold.core.command.ClusterVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Reads and writes {@code member.properties}, which names the member that a data directory belongs
 * to. The last line is a checksum of the others, so that a damaged file is never taken for another
 * member's.
 *
 * @param cluster the cluster's ID in hexadecimal
 * @param name the member's name
 * @param identity 128 bits in hexadecimal
 * @param clusterVersion the cluster version that a member has to understand to use the directory
 * @param incarnation the ID of the incarnation that the log belongs to; 0 until it is known
 */
record IdentityFile(
    String cluster, String name, String identity, int clusterVersion, long incarnation) {
  static final String FILE = "member.properties";

  /** The format of a directory without a cluster version; each version has the next one. */
  private static final int FORMAT_WITHOUT_VERSION = 1;

  private static final int FORMAT_MAX = FORMAT_WITHOUT_VERSION + ClusterVersion.NEWEST;
  private static final String CHECKSUM_KEY = "checksum=";
  private static final Pattern IDENTITY = Pattern.compile("[0-9a-f]{32}");
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,9}");

  /** Reads the file; an {@link IOException} says in a few words what is wrong with it. */
  static IdentityFile read(Path root) throws IOException {
    String text = Files.readString(root.resolve(FILE));
    Map<String, String> values = new HashMap<>();
    for (String line : text.split("\n", -1)) {
      int equals = line.indexOf('=');
      if (equals > 0 && line.charAt(0) != '#') {
        values.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    String version = values.getOrDefault("version", "");
    if (VERSION.matcher(version).matches() && Integer.parseInt(version) > FORMAT_MAX) {
      throw new NewerFormatException(version);
    }
    int last = text.lastIndexOf(CHECKSUM_KEY);
    if (last < 0 || !text.substring(last).equals(checksumLine(text.substring(0, last)))) {
      throw new IOException("damaged: checksum mismatch");
    }
    if (!VERSION.matcher(version).matches()) {
      throw new IOException("damaged: the version is missing");
    }
    IdentityFile file =
        new IdentityFile(
            values.getOrDefault("cluster", ""),
            values.getOrDefault("name", ""),
            values.getOrDefault("identity", ""),
            Integer.parseInt(version) - FORMAT_WITHOUT_VERSION,
            incarnation(values.getOrDefault("history", "0")));
    if (!IDENTITY.matcher(file.identity).matches() || file.name.isEmpty()) {
      throw new IOException("damaged: the name or identity is missing");
    }
    return file;
  }

  private static long incarnation(String hex) throws IOException {
    try {
      return Long.parseUnsignedLong(hex, 16);
    } catch (NumberFormatException e) {
      throw new IOException("damaged: the \"history\" field is not a number", e);
    }
  }

  /** Writes the file durably and atomically, even across a power failure. */
  void write(Path root) throws IOException {
    String text =
        "# Identity of a Leasehold member. Do not copy, do not edit.\n"
            + ("version=" + (FORMAT_WITHOUT_VERSION + clusterVersion) + "\n")
            + ("cluster=" + cluster + "\n")
            + ("name=" + name + "\n")
            + ("identity=" + identity + "\n")
            + (incarnation == 0 ? "" : String.format(Locale.ROOT, "history=%016x\n", incarnation));
    replace(root.resolve(FILE), text + checksumLine(text));
  }

  /** Puts a small file in place atomically, synced together with its directory. */
  static void replace(Path file, String text) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    Path folder = file.toAbsolutePath().getParent();
    if (folder == null) {
      throw new IOException(file + " is not in a folder");
    }
    syncDirectory(folder);
  }

  static void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static String checksumLine(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return CHECKSUM_KEY + String.format(Locale.ROOT, "%08x", crc.getValue()) + "\n";
  }

  /** A newer version of Leasehold wrote the file. */
  static final class NewerFormatException extends IOException {
    private static final long serialVersionUID = 1;

    NewerFormatException(String version) {
      super("format " + version + "; this version reads up to format " + FORMAT_MAX);
    }
  }
}
