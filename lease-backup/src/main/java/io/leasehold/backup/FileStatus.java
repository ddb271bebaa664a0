package io.leasehold.backup;

import io.leasehold.bolt.BoltReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * Holds exactly the figures that {@code etcdutl snapshot status} reports for a backup.
 *
 * @param hash of all entries
 * @param revision of the last change of a key
 * @param entries of keys, leases and everything else
 * @param bytes without the digest at its end
 */
public record FileStatus(int hash, long revision, long entries, long bytes) {

  /**
   * Reads a whole backup. Verifies its digest, if it has one.
   *
   * @throws BackupException if it is damaged
   */
  public static FileStatus of(Path path) throws IOException {
    if (Digest.isExpected(Files.size(path))) {
      Digest.check(path);
    }
    CRC32C hash = new CRC32C();
    long[] revision = {0};
    long[] entries = {0};
    try (BoltReader file = BoltReader.open(path)) {
      for (String bucket : file.buckets()) {
        boolean isOfKeys = bucket.equals(Buckets.KEY);
        hash.update(bucket.getBytes(StandardCharsets.UTF_8));
        file.forEach(
            bucket,
            (key, value) -> {
              hash.update(key);
              hash.update(value);
              entries[0]++;
              if (isOfKeys) {
                revision[0] = EtcdChange.revisionOf(key);
              }
            });
      }
      return new FileStatus((int) hash.getValue(), revision[0], entries[0], file.bytes());
    }
  }
}
