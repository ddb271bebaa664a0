package io.leasehold.server.fake;

import io.leasehold.core.command.ClusterVersion;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.MemoryKeyStore;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.raft.state.StateCopy;
import io.leasehold.raft.storage.backup.LeaseRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Holds an in-memory copy of a fake member's state. */
final class FakeStateCopy implements StateCopy {
  private static final long CLUSTER_ID = 5;

  private final List<LeaseRecord> leases = new ArrayList<>();
  private final List<VersionedKeyValue> keys = new ArrayList<>();
  private final Summary summary;

  /**
   * @param copied is not changed any more
   */
  FakeStateCopy(LeaseTable table, MemoryKeyStore copied) {
    table.forEach(lease -> leases.add(new LeaseRecord(lease.id(), lease.ttlMillis())));
    leases.sort((one, other) -> Long.compareUnsigned(one.id(), other.id()));
    copied.forEach(new KeyBounds(ByteArray.EMPTY, null), copied.revision(), keys::add);
    keys.sort(Comparator.comparingLong(VersionedKeyValue::modRevision));
    summary = new Summary(CLUSTER_ID, copied.revision(), copied.keysHash(), ClusterVersion.FIRST);
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public void forEachRecord(RecordVisitor visitor) throws IOException {
    for (LeaseRecord lease : leases) {
      lease.write(visitor);
    }
  }

  @Override
  public void forEachChange(ChangeVisitor visitor) throws IOException {
    for (VersionedKeyValue keyValue : keys) {
      visitor.change(new KeyEvent.Put(keyValue));
    }
  }

  @Override
  public void close() {}
}
