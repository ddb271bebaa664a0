package io.leasehold.backup;

import io.leasehold.bolt.BoltWriter;
import io.leasehold.bolt.Bucket;
import io.leasehold.bolt.Bucket.EntryVisitor;
import io.leasehold.core.auth.AuthState;
import io.leasehold.raft.proto.v1.BackupRecord;
import io.leasehold.raft.proto.v1.EtcdLeaseRecord;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.state.StateSource.Summary;
import io.leasehold.raft.storage.backup.AuthRecords;
import io.leasehold.raft.storage.backup.LeaseRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a backup of a state to a stream. The state is read twice: first for the length of the
 * backup. Used by one thread.
 *
 * <p>Keys are stored once, in etcd's format. Everything else is stored in Leasehold's format and,
 * where etcd has one, in etcd's too.
 */
public final class BackupWriter {
  static final int LAYOUT = 1;

  /**
   * etcd 3.6 recognizes the 3.5 layout by these two entries. etcd replaces both: the term on
   * restore, the Raft members with its first snapshot.
   */
  private static final long ETCD_TERM = 1;

  private static final String ETCD_VOTERS = "{\"voters\":[1],\"auto_leave\":false}";

  private static final long MILLIS_PER_SECOND = 1000;

  private final StateSource state;
  private final long savedMillis;
  private final EntriesChecksum checksum = new EntriesChecksum();
  private final BoltWriter file;
  private long keys;
  private long leases;

  /**
   * Reads the state once.
   *
   * @param savedMillis the wall-clock time, in milliseconds since 1970
   */
  public BackupWriter(StateSource state, long savedMillis) throws IOException {
    this.state = state;
    this.savedMillis = savedMillis;
    List<Bucket> buckets = new ArrayList<>();
    for (String name : Buckets.EMPTY) {
      buckets.add(new Bucket(name, visitor -> {}));
    }
    // Buckets are read in name order, so Leasehold's comes after all those that its checksum
    // covers.
    AuthState auth = AuthRecords.read(state);
    buckets.add(
        new Bucket(
            Buckets.AUTH,
            visitor -> {
              checksum.begin();
              EtcdAuth.forEachSetting(auth, checksum.passingTo(visitor));
            }));
    buckets.add(
        new Bucket(
            Buckets.ROLES, visitor -> EtcdAuth.forEachRole(auth, checksum.passingTo(visitor))));
    buckets.add(
        new Bucket(
            Buckets.USERS, visitor -> EtcdAuth.forEachUser(auth, checksum.passingTo(visitor))));
    buckets.add(new Bucket(Buckets.KEY, this::forEachKey));
    buckets.add(new Bucket(Buckets.LEASE, this::forEachLease));
    buckets.add(new Bucket(Buckets.RECORDS, this::forEachRecord));
    buckets.add(new Bucket(Buckets.META, this::forEachNumber));
    this.file = new BoltWriter(buckets);
  }

  /** Returns how many bytes {@link #writeTo} writes. */
  public long bytes() {
    return file.bytes() + Digest.BYTES;
  }

  /** Reads the state again, and writes the backup. */
  public void writeTo(OutputStream out) throws IOException {
    MessageDigest digest = Digest.begin();
    file.writeTo(new DigestOutputStream(out, digest));
    out.write(digest.digest());
  }

  private void forEachKey(EntryVisitor visitor) throws IOException {
    keys = 0;
    long[] last = {0, 0};
    state.forEachChange(
        event -> {
          long position = event.revision() == last[0] ? last[1] + 1 : 0;
          last[0] = event.revision();
          last[1] = position;
          keys++;
          checksum.pass(
              visitor, EtcdChange.entryKey(event, position), EtcdChange.entryValue(event));
        });
    long revision = state.summary().revision();
    if (revision > Math.max(last[0], 1)) {
      // etcdutl adds --bump-revision to the revision of the last entry, not to that in the meta
      // bucket. An entry without a value is how it records a revision itself.
      checksum.pass(visitor, EtcdChange.revision(revision, 0), new byte[0]);
    }
  }

  private void forEachLease(EntryVisitor visitor) throws IOException {
    leases = 0;
    state.forEachRecord(
        (key, value) -> {
          LeaseRecord lease = LeaseRecord.of(key, value);
          if (lease != null) {
            leases++;
            EtcdLeaseRecord message =
                EtcdLeaseRecord.newBuilder()
                    .setId(lease.id())
                    .setTtl((lease.ttlMillis() + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND)
                    .build();
            checksum.pass(visitor, number(lease.id()), message.toByteArray());
          }
        });
  }

  private void forEachRecord(EntryVisitor visitor) throws IOException {
    Summary summary = state.summary();
    visitor.entry(
        Buckets.DESCRIPTION_KEY,
        BackupRecord.newBuilder()
            .setLayout(LAYOUT)
            .setSavedMillis(savedMillis)
            .setClusterId(summary.clusterId())
            .setServedClusterId(summary.servedClusterId())
            .setRevision(summary.revision())
            .setKeysHash(summary.keysHash())
            .setClusterVersion(summary.clusterVersion())
            .setKeys(keys)
            .setLeases(leases)
            .setEntriesChecksum(checksum.value())
            .build()
            .toByteArray());
    state.forEachRecord(visitor::entry);
  }

  private void forEachNumber(EntryVisitor visitor) throws IOException {
    byte[] revision = EtcdChange.revision(state.summary().revision(), 0);
    visitor.entry(ascii("confState"), ascii(ETCD_VOTERS));
    visitor.entry(ascii("consistent_index"), number(1));
    // All history is compacted, and etcd continues from this revision even if no key has it.
    visitor.entry(ascii("finishedCompactRev"), revision);
    visitor.entry(ascii("scheduledCompactRev"), revision);
    visitor.entry(ascii("term"), number(ETCD_TERM));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] number(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }
}
