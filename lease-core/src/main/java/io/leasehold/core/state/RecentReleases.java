package io.leasehold.core.state;

import io.leasehold.core.key.ByteArray;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the latest releases of locks, so that a repeated release is no loss, and an acquire
 * that arrives after its own release takes nothing (rule S3). Replicated. The apply thread writes;
 * any thread may read.
 */
final class RecentReleases {
  /** Keys that are remembered. It must be equal on all members. */
  static final int KEYS_MAX = 65_536;

  private final StateStore store;

  /** The oldest first. */
  private final Map<Long, ReleaseRecord> records = new LinkedHashMap<>();

  /** A weaker hash would let one user supersede the attempts of another. */
  private final MessageDigest digest;

  private final ByteBuffer digested;

  private long sequence;
  private long hash;

  RecentReleases(StateStore store) {
    this.store = store;
    try {
      this.digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
    this.digested = ByteBuffer.allocate(digest.getDigestLength());
  }

  synchronized void reload() {
    records.clear();
    sequence = 0;
    hash = 0;
    List<ReleaseRecord> stored = new ArrayList<>();
    store.forEachRelease(stored::add);
    stored.sort(Comparator.comparingLong(ReleaseRecord::sequence));
    stored.forEach(this::remember);
  }

  long hash() {
    return hash;
  }

  /** Returns the record of a key; one with a token and an attempt of 0 if there is none. */
  synchronized ReleaseRecord of(ByteArray key) {
    long keyHash = hashOf(key);
    ReleaseRecord known = records.get(keyHash);
    return known != null ? known : new ReleaseRecord(keyHash, 0, 0, 0);
  }

  private long hashOf(ByteArray key) {
    digest.update(key.array());
    try {
      digest.digest(digested.array(), 0, digested.capacity());
    } catch (DigestException e) {
      throw new IllegalStateException("the buffer has the digest's length", e);
    }
    return digested.getLong(0);
  }

  /** Records that a lease which came with a lock has ended without a release. */
  void ended(long leaseId) {
    replace(ofLease(leaseId), 1, 0);
  }

  boolean hasEnded(long leaseId) {
    return ofLease(leaseId).token() != 0;
  }

  private ReleaseRecord ofLease(long leaseId) {
    return of(ByteArray.wrap(ByteBuffer.allocate(Long.BYTES).putLong(leaseId).array()));
  }

  /** Replaces what {@link #of} returned. */
  synchronized void replace(ReleaseRecord former, long token, long attempt) {
    if (former.sequence() != 0) {
      forget(former);
    } else if (records.size() == KEYS_MAX) {
      ReleaseRecord oldest = records.values().iterator().next();
      forget(oldest);
      store.deleteRelease(oldest.keyHash());
    }
    ReleaseRecord record =
        new ReleaseRecord(
            former.keyHash(), sequence + 1, token, Math.max(former.attempt(), attempt));
    remember(record);
    store.putRelease(record);
  }

  private void remember(ReleaseRecord record) {
    records.put(record.keyHash(), record);
    sequence = record.sequence();
    hash += RecordHash.of(record);
  }

  private void forget(ReleaseRecord record) {
    records.remove(record.keyHash());
    hash -= RecordHash.of(record);
  }
}
