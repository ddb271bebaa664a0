package io.leasehold.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.api.mvccpb.KeyValue;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyEvent;
import java.nio.ByteBuffer;

/**
 * Converts puts and deletes to and from the MVCC entries in the key bucket of an etcd snapshot. The
 * key of an entry is the revision, an underscore, the position within the revision, and a letter if
 * it is a deletion. Stateless.
 */
final class EtcdChange {
  private static final int REVISION_BYTES = Long.BYTES + 1 + Long.BYTES;
  private static final byte SEPARATOR = '_';
  private static final byte DELETION = 't';

  private EtcdChange() {}

  /** Returns a revision as etcd writes it. */
  static byte[] revision(long revision, long position) {
    return buffer(revision, position, REVISION_BYTES).array();
  }

  private static ByteBuffer buffer(long revision, long position, int bytes) {
    return ByteBuffer.allocate(bytes).putLong(revision).put(SEPARATOR).putLong(position);
  }

  static long revisionOf(byte[] entryKey) throws BackupException {
    boolean isRevision =
        (entryKey.length == REVISION_BYTES || isDeletion(entryKey))
            && entryKey[Long.BYTES] == SEPARATOR;
    long revision = isRevision ? ByteBuffer.wrap(entryKey).getLong() : -1;
    if (revision <= 0) {
      throw new BackupException("the file is damaged: a revision of " + entryKey.length + " bytes");
    }
    return revision;
  }

  private static boolean isDeletion(byte[] entryKey) {
    return entryKey.length == REVISION_BYTES + 1 && entryKey[REVISION_BYTES] == DELETION;
  }

  static byte[] entryKey(KeyEvent event, long position) {
    if (event instanceof KeyEvent.Put) {
      return revision(event.revision(), position);
    }
    return buffer(event.revision(), position, REVISION_BYTES + 1).put(DELETION).array();
  }

  static byte[] entryValue(KeyEvent event) {
    KeyValue.Builder message = KeyValue.newBuilder().setKey(field(event.key()));
    if (event instanceof KeyEvent.Put put) {
      message
          .setCreateRevision(put.keyValue().createRevision())
          .setModRevision(put.keyValue().modRevision())
          .setVersion(put.keyValue().version())
          .setValue(field(put.keyValue().value()))
          .setLease(put.keyValue().leaseId());
    }
    return message.build().toByteArray();
  }

  static KeyEvent event(byte[] entryKey, byte[] entryValue) throws BackupException {
    long revision = revisionOf(entryKey);
    try {
      KeyValue message = KeyValue.parseFrom(entryValue);
      ByteArray key = ByteArray.wrap(message.getKey().toByteArray());
      if (isDeletion(entryKey)) {
        return new KeyEvent.Deleted(key, revision);
      }
      return new KeyEvent.Put(
          new io.leasehold.core.key.VersionedKeyValue(
              key,
              ByteArray.wrap(message.getValue().toByteArray()),
              message.getCreateRevision(),
              message.getModRevision(),
              message.getVersion(),
              message.getLease()));
    } catch (InvalidProtocolBufferException e) {
      throw new BackupException("the file is damaged: revision " + revision + " cannot be read", e);
    }
  }

  private static ByteString field(ByteArray bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }
}
