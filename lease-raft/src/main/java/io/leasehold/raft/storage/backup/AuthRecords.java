package io.leasehold.raft.storage.backup;

import io.leasehold.core.auth.AuthState;
import io.leasehold.core.state.StateStoreException;
import io.leasehold.raft.state.StateSource;
import io.leasehold.raft.state.StateSource.RecordVisitor;
import io.leasehold.raft.storage.db.DamagedValueException;
import io.leasehold.raft.storage.rows.AuthRows;
import java.io.IOException;

/**
 * Reads and writes users, roles and limits as state store records, so that backups can convert them
 * to and from etcd's format. Stateless.
 */
public final class AuthRecords {
  private AuthRecords() {}

  /** Reads the users, roles and limits from the records of a state. */
  public static AuthState read(StateSource state) throws IOException {
    AuthRows rows = new AuthRows();
    try {
      state.forEachRecord(
          (key, value) -> {
            if (AuthRows.isOne(key)) {
              rows.add(key, value);
            }
          });
    } catch (DamagedValueException e) {
      throw new StateStoreException("the state is damaged: it holds " + e.getMessage(), e);
    }
    return rows.state();
  }

  /** Passes the records to the visitor, in order. */
  public static void write(AuthState auth, RecordVisitor visitor) throws IOException {
    AuthRows.forEachRow(auth, visitor);
  }
}
