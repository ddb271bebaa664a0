package io.leasehold.server.keys;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.core.auth.RequiredPermission;
import io.leasehold.core.auth.TxnPermissions;
import io.leasehold.core.auth.Verb;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.Transaction;
import java.util.List;

/** Lists the permissions that KV, lock and election requests require. Stateless. */
public final class KeyRequestPermissions {
  private KeyRequestPermissions() {}

  public static List<RequiredPermission> of(RangeRequest request) {
    return List.of(
        new RequiredPermission.Keys(
            Verb.READ, KeyMessages.range(request.getKey(), request.getRangeEnd())));
  }

  public static List<RequiredPermission> of(PutRequest request) {
    return TxnPermissions.of(Transaction.of(KeyMessages.put(request)));
  }

  public static List<RequiredPermission> of(DeleteRangeRequest request) {
    return TxnPermissions.of(Transaction.of(KeyMessages.deleteRange(request)));
  }

  /**
   * Returns the permissions that a transaction requires.
   *
   * @throws IllegalArgumentException if an operation is empty
   */
  public static List<RequiredPermission> of(TxnRequest request) {
    return TxnPermissions.of(KeyMessages.txn(request));
  }

  /** Returns the permission to read and write a key. */
  public static List<RequiredPermission> readAndWrite(ByteString key) {
    return readAndWrite(KeyBounds.single(KeyMessages.bytes(key)));
  }

  /** Returns the permission to read and write the keys of a range. */
  public static List<RequiredPermission> readAndWrite(KeyBounds range) {
    return List.of(
        new RequiredPermission.Keys(Verb.READ, range),
        new RequiredPermission.Keys(Verb.WRITE, range));
  }

  /**
   * Returns the range of the keys of a lock or an election: those prefixed by its name and a slash.
   */
  public static KeyBounds below(ByteString name) {
    return KeyBounds.prefix(KeyMessages.bytes(name.concat(ByteString.copyFromUtf8("/"))));
  }
}
