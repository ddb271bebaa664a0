package io.leasehold.backup;

import static io.leasehold.backup.BackupException.parseOrThrow;

import io.leasehold.bolt.BoltReader;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.raft.proto.v1.BackupRecord;
import io.leasehold.raft.proto.v1.EtcdLeaseRecord;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.AuthRecords;
import io.leasehold.raft.storage.LeaseRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup or an etcd snapshot. Used by one thread.
 *
 * <p>A backup that etcd has run on is treated as an etcd snapshot: etcd keeps Leasehold's bucket,
 * but its content is stale.
 */
public final class BackupReader implements StateSource, Closeable {
  private static final int ORIGIN_BYTES = 8;
  private static final long MILLIS_PER_SECOND = 1000;

  private final BoltReader file;
  private final long savedMillis;

  /** The beginning of the file's SHA-256, in hexadecimal. */
  private final String digest;

  /** Null for a snapshot of an etcd. */
  private final @Nullable BackupRecord description;

  private final Summary summary;

  private BackupReader(BoltReader file, long fileMillis, String digest) throws IOException {
    this.file = file;
    this.digest = digest;
    this.description = describe(file);
    if (description == null) {
      this.savedMillis = fileMillis;
      this.summary = new Summary(0, etcdRevision(file), 0, ClusterVersion.NONE);
    } else {
      this.savedMillis = description.getSavedMillis();
      this.summary =
          new Summary(
              description.getClusterId(),
              description.getRevision(),
              description.getKeysHash(),
              description.getClusterVersion());
    }
  }

  /**
   * Opens a backup, after having read all of it once.
   *
   * @param checksDigest whether it has to end with its digest; a database that was copied from an
   *     etcd's data directory does not
   */
  public static BackupReader open(Path path, boolean checksDigest) throws IOException {
    byte[] digest = checksDigest ? Digest.check(path) : Digest.of(path);
    BoltReader file = BoltReader.open(path);
    try {
      if (!file.buckets().contains(Buckets.KEY)) {
        throw new BackupException("it holds no keys: it is a database of something else than etcd");
      }
      return new BackupReader(
          file,
          Files.getLastModifiedTime(path).toMillis(),
          HexFormat.of().formatHex(digest, 0, ORIGIN_BYTES));
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }

  /** Returns the backup's description from Leasehold's bucket; null if it is missing or stale. */
  private static @Nullable BackupRecord describe(BoltReader file) throws IOException {
    BackupRecord[] found = {null};
    file.forEach(
        Buckets.RECORDS,
        (key, value) -> {
          if (Arrays.equals(key, Buckets.DESCRIPTION_KEY)) {
            found[0] = parseOrThrow(BackupRecord.parser(), value, "its description");
          }
        });
    BackupRecord description = found[0];
    if (description == null) {
      return null;
    }
    EntriesChecksum checksum = new EntriesChecksum();
    checksum.begin();
    for (String bucket : Buckets.CHECKED) {
      file.forEach(bucket, checksum::add);
    }
    if (checksum.value() != description.getEntriesChecksum()) {
      return null;
    }
    if (description.getLayout() != BackupWriter.LAYOUT
        || description.getClusterVersion() > ClusterVersion.NEWEST) {
      throw new BackupException("it was written by a newer version of Leasehold: use that one");
    }
    return description;
  }

  /** The last revision may have no entry any more, when it is compacted. */
  private static long etcdRevision(BoltReader file) throws IOException {
    long[] revision = {1};
    file.forEach(Buckets.KEY, (key, value) -> revision[0] = EtcdChange.revisionOf(key));
    file.forEach(
        Buckets.META,
        (key, value) -> {
          if (new String(key, StandardCharsets.US_ASCII).endsWith("CompactRev")) {
            revision[0] = Math.max(revision[0], EtcdChange.revisionOf(value));
          }
        });
    return revision[0];
  }

  /** Returns whether the state comes from etcd. */
  public boolean isOfEtcd() {
    return description == null;
  }

  /**
   * Returns when the backup was made, in milliseconds since 1970. etcd does not record this, so its
   * snapshots use the file's modification time.
   */
  public long savedMillis() {
    return savedMillis;
  }

  /**
   * Names the state that a restore makes from this backup, by its content, for an operator.
   *
   * @param bump the revision increase; 0 to derive it from the backup's age
   */
  public String origin(long bump) {
    return "the backup of revision "
        + summary.revision()
        + " with SHA-256 "
        + digest
        + (bump == 0 ? "" : " and --bump-revision " + bump);
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public void forEachRecord(RecordVisitor visitor) throws IOException {
    if (description != null) {
      file.forEach(
          Buckets.RECORDS,
          (key, value) -> {
            if (!Arrays.equals(key, Buckets.DESCRIPTION_KEY)) {
              visitor.record(key, value);
            }
          });
      return;
    }
    file.forEach(
        Buckets.LEASE,
        (key, value) -> {
          EtcdLeaseRecord lease = parseOrThrow(EtcdLeaseRecord.parser(), value, "a lease");
          new LeaseRecord(lease.getId(), lease.getTtl() * MILLIS_PER_SECOND).write(visitor);
        });
    AuthRecords.write(EtcdAuth.read(file), visitor);
  }

  @Override
  public void forEachChange(ChangeVisitor visitor) throws IOException {
    file.forEach(
        Buckets.KEY,
        (key, value) -> {
          // An entry without a value only records a revision.
          if (value.length > 0) {
            visitor.change(EtcdChange.event(key, value));
          }
        });
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
