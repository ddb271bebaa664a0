package io.leasehold.server.keys;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.VersionedKeyValue;

/**
 * Converts a stored key version to etcd's {@code KeyValue} message. Keys and values are shared, not
 * copied: they are never modified.
 */
public final class KeyValueMessage {
  private KeyValueMessage() {}

  public static io.leasehold.api.mvccpb.KeyValue of(VersionedKeyValue keyValue) {
    return io.leasehold.api.mvccpb.KeyValue.newBuilder()
        .setKey(field(keyValue.key()))
        .setValue(field(keyValue.value()))
        .setCreateRevision(keyValue.createRevision())
        .setModRevision(keyValue.modRevision())
        .setVersion(keyValue.version())
        .setLease(keyValue.leaseId())
        .build();
  }

  /** Returns bytes as a field of a message. */
  public static ByteString field(ByteArray bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array());
  }
}
