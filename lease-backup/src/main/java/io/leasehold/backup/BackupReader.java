package io.leasehold.backup;

import static io.leasehold.backup.BackupException.parseOrThrow;

import io.leasehold.bolt.BoltReader;
import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.raft.proto.v1.BackupRecord;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.storage.backup.AuthRecords;
import io.leasehold.raft.storage.backup.LeaseRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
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

  /** The beginning of the file's SHA-256, or of the digest of etcd's state, in hexadecimal. */
  private final String digest;

  /** Whether the file is from a data directory of etcd, and no snapshot. */
  private final boolean isDatabase;

  /** Null for a backup of Leasehold. */
  private final @Nullable EtcdState etcd;

  /** Null for a snapshot of an etcd. */
  private final @Nullable BackupRecord description;

  private final Summary summary;
  private final AtomicLong changesRead = new AtomicLong();

  private BackupReader(BoltReader file, Path path, byte[] fileDigest, @Nullable Path log)
      throws IOException {
    this.file = file;
    this.isDatabase =
        !Digest.isExpected(Files.size(path))
            && (log != null || !EtcdDatabase.members(file).isEmpty());
    this.description = isDatabase ? null : describe(file);
    byte[] identity = fileDigest;
    if (description == null) {
      this.etcd = EtcdDatabase.read(file, etcdRevision(file), isDatabase ? log : null);
      this.savedMillis = Files.getLastModifiedTime(path).toMillis();
      this.summary = new Summary(0, etcd.revision(), 0, ClusterVersion.NONE);
      identity = isDatabase ? EtcdDatabase.digest(file, etcd) : fileDigest;
    } else {
      this.etcd = null;
      this.savedMillis = description.getSavedMillis();
      this.summary =
          new Summary(
              description.getClusterId(),
              description.getServedClusterId() != 0
                  ? description.getServedClusterId()
                  : description.getClusterId(),
              description.getRevision(),
              description.getKeysHash(),
              description.getClusterVersion());
    }
    this.digest = HexFormat.of().formatHex(identity, 0, ORIGIN_BYTES);
  }

  /**
   * Opens a backup, after having read all of it once.
   *
   * @param checksDigest whether it has to end with its digest; a database that was copied from an
   *     etcd's data directory does not
   */
  public static BackupReader open(Path path, boolean checksDigest) throws IOException {
    return open(path, checksDigest, null);
  }

  /**
   * Opens a backup, or the database of a stopped etcd.
   *
   * @param log the directory of that etcd's write-ahead log; null to do without
   */
  public static BackupReader open(Path path, boolean checksDigest, @Nullable Path log)
      throws IOException {
    byte[] digest = checksDigest ? Digest.check(path) : Digest.of(path);
    BoltReader file = BoltReader.open(path);
    try {
      if (!file.buckets().contains(Buckets.KEY)) {
        throw new BackupException("the file is a bbolt database, but not a Leasehold or etcd one");
      }
      return new BackupReader(file, path, digest, log);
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
      throw new BackupException(
          "the file was written by a newer release of Leasehold; use that release");
    }
    return description;
  }

  /** The last revision has no entry if it was compacted. etcd also records a compaction at 0. */
  private static long etcdRevision(BoltReader file) throws IOException {
    long[] revision = {1};
    file.forEach(Buckets.KEY, (key, value) -> revision[0] = EtcdChange.revisionOf(key));
    file.forEach(
        Buckets.META,
        (key, value) -> {
          if (new String(key, StandardCharsets.US_ASCII).endsWith("CompactRev")
              && !Arrays.equals(value, EtcdChange.revision(0, 0))) {
            revision[0] = Math.max(revision[0], EtcdChange.revisionOf(value));
          }
        });
    return revision[0];
  }

  /** Returns whether the state comes from etcd. */
  public boolean isOfEtcd() {
    return description == null;
  }

  /** Returns whether the file is from a data directory of etcd, whose log may have more changes. */
  public boolean isEtcdDatabase() {
    return isDatabase;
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
    return (isDatabase ? "etcd's data of revision " : "the backup of revision ")
        + summary.revision()
        + (isDatabase ? " with digest " : " with SHA-256 ")
        + digest
        + (bump == 0 ? "" : " and --bump-revision " + bump);
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public void forEachRecord(RecordVisitor visitor) throws IOException {
    if (etcd == null) {
      file.forEach(
          Buckets.RECORDS,
          (key, value) -> {
            if (!Arrays.equals(key, Buckets.DESCRIPTION_KEY)) {
              visitor.record(key, value);
            }
          });
      return;
    }
    for (Map.Entry<Long, Long> lease : etcd.ttlSeconds().entrySet()) {
      new LeaseRecord(lease.getKey(), lease.getValue() * MILLIS_PER_SECOND).write(visitor);
    }
    AuthRecords.write(EtcdAuth.read(file), visitor);
  }

  @Override
  public void forEachChange(ChangeVisitor visitor) throws IOException {
    ChangeVisitor counting =
        event -> {
          changesRead.incrementAndGet();
          visitor.change(event);
        };
    EtcdDatabase.forEachChange(file, counting);
    for (KeyEvent event : etcd == null ? List.<KeyEvent>of() : etcd.changes()) {
      counting.change(event);
    }
  }

  @Override
  public boolean hasHistory() {
    return isOfEtcd();
  }

  /** Counts the changes of keys in the backup. */
  public long countChanges() throws IOException {
    if (description != null) {
      return description.getKeys();
    }
    long[] count = {etcd == null ? 0 : etcd.changes().size()};
    // An entry without a value only records a revision.
    file.forEach(Buckets.KEY, (key, value) -> count[0] += value.length > 0 ? 1 : 0);
    return count[0];
  }

  /** Returns how many changes of keys have been visited. Any thread. */
  public long changesRead() {
    return changesRead.get();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
