package io.leasehold.raft.storage.backup;

import io.leasehold.core.auth.User;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.state.StateSource.RecordVisitor;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.rows.StateCodec;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a lease's ID and TTL as a state store record, so that backups can convert it to
 * and from etcd's format.
 *
 * @param ttlMillis its full TTL
 */
public record LeaseRecord(long id, long ttlMillis) {
  /** Returns the lease that a record is about; null for a record of another kind. */
  public static @Nullable LeaseRecord of(byte[] key, byte[] value) {
    if (key.length == 0 || key[0] != StateCodec.KIND_LEASE) {
      return null;
    }
    try {
      return new LeaseRecord(StateCodec.leaseId(key), StateCodec.ttlMillis(value));
    } catch (DamagedValueException e) {
      throw new StateStoreException("the state is damaged: " + e.getMessage(), e);
    }
  }

  /** Writes the record of a lease without an owner. */
  public void write(RecordVisitor visitor) throws IOException {
    visitor.record(StateCodec.leaseKey(id), StateCodec.lease(ttlMillis, 0, User.NO_ID));
  }
}
