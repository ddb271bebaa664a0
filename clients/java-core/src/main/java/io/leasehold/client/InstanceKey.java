package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.api.partition.InstanceValue;
import io.leasehold.api.partition.PartitionMap;
import io.leasehold.api.partition.PartitionMap.Instance;
import io.leasehold.api.partition.PartitionMap.Partition;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.grpc.GrpcLeases;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the key by which an instance takes part in {@link Partitions}. One thread at a time.
 *
 * <p>Each write is conditional on the key's lease. So a late write, or one that follows from a
 * stale cache, never takes the key from another process of the same name.
 */
final class InstanceKey {
  private static final Logger LOG = LoggerFactory.getLogger(InstanceKey.class);

  private final GrpcKeyValue keys;
  private final GrpcKeyValue holderKeys;
  private final GrpcLeases leases;
  private final String name;
  private final String instance;
  private final int count;
  private final Bytes key;

  /** The last lease of this process to which the key was attached; 0 for none. */
  private long joinedLease;

  /** The other lease on which the key was last found; it needs no further warning. */
  private long reportedLease;

  InstanceKey(
      GrpcKeyValue keys,
      GrpcKeyValue holderKeys,
      GrpcLeases leases,
      String name,
      String instance,
      int count) {
    this.keys = keys;
    this.holderKeys = holderKeys;
    this.leases = leases;
    this.name = name;
    this.instance = instance;
    this.count = count;
    this.key = Bytes.of(name + "/" + PartitionMap.INSTANCES + instance);
  }

  String name() {
    return name;
  }

  String instance() {
    return instance;
  }

  int count() {
    return count;
  }

  /** Computes the map from keys under {@code NAME/}. */
  PartitionMap map(Collection<KeyEntry> entries) {
    return new PartitionMap(
        entries.stream()
            .map(
                entry ->
                    new PartitionMap.Entry(
                        entry.key().text().substring(name.length() + 1),
                        entry.value().text(),
                        entry.leaseId(),
                        entry.createRevision()))
            .toList());
  }

  /** Reads the instances from the cluster, without the locks. */
  PartitionMap readInstances() {
    KeyRange all =
        new KeyRange(
            Bytes.of(name + "/" + PartitionMap.INSTANCES),
            Bytes.of(name + "/" + PartitionMap.LEAVING).prefixEnd());
    return map(keys.read(Read.of(all)).entries());
  }

  /**
   * Checks that the other instances expect the same number of partitions.
   *
   * @throws RefusedException if not. The key is deleted then, or it would decide the number once it
   *     is the oldest
   */
  void requireSameCount(PartitionMap map, long leaseId) {
    Optional<Instance> other =
        Stream.concat(
                map.instances().stream().filter(one -> !one.name().equals(instance)),
                map.leaving().stream())
            .filter(one -> one.value().count() != count)
            .findFirst();
    if (other.isPresent()) {
      Instance self = find(map);
      if (self != null && self.leaseId() == leaseId) {
        leave(leaseId, false);
      }
      throw new RefusedException(
          "FAILED_PRECONDITION",
          ("instance %s expects %d partitions of %s, but instance %s has %d. To change the"
                  + " number, stop all instances and wait for their grace")
              .formatted(instance, count, name, other.get().name(), other.get().value().count()),
          null);
    }
  }

  private @Nullable Instance find(PartitionMap map) {
    return Stream.concat(map.instances().stream(), map.refused().stream())
        .filter(one -> one.name().equals(instance))
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns this instance if the map shows its key on a lease. Otherwise writes the key, unless
   * another live process has it.
   */
  @CanIgnoreReturnValue
  @Nullable Instance join(PartitionMap map, long leaseId) {
    Instance self = find(map);
    if (self == null) {
      joinedLease = write(0, false, List.of(), leaseId) ? leaseId : joinedLease;
    } else if (self.leaseId() == leaseId) {
      joinedLease = leaseId;
      return self;
    } else if (self.value().isAway() || self.leaseId() == joinedLease) {
      // A stale cache may still show this lease after the write.
      reportedLease = self.leaseId();
      boolean isWritten = write(self.leaseId(), false, targets(map), leaseId);
      if (!self.value().isAway()) {
        // The lease was lost by this process's clock. Its locks need not wait for its expiry.
        leases.revoked(self.leaseId());
      }
      joinedLease = isWritten ? leaseId : joinedLease;
    } else if (self.leaseId() != reportedLease) {
      reportedLease = self.leaseId();
      LOG.warn(
          "instance {} of {} waits until lease {} of another process with this name has ended",
          instance,
          name,
          Long.toHexString(reportedLease));
    }
    return null;
  }

  /** Returns the partitions that this instance should own. */
  List<Integer> targets(PartitionMap map) {
    return map.partitions().stream()
        .filter(one -> one.target() != null && one.target().name().equals(instance))
        .map(Partition::number)
        .filter(number -> number < count)
        .toList();
  }

  /** Writes the key if it is attached to a lease, or is missing for 0; returns whether it did. */
  @CanIgnoreReturnValue
  boolean write(long fromLease, boolean isAway, List<Integer> reserved, long toLease) {
    Bytes value = Bytes.of(new InstanceValue(count, isAway, reserved).text());
    return commitIf(fromLease, new Put(key, value, toLease));
  }

  /**
   * Deletes the key. An instance that still has locks leaves a key with their number on its lease.
   */
  void leave(long leaseId, boolean hasLocks) {
    Delete delete = new Delete(KeyRange.of(key));
    Bytes leaving =
        Bytes.of(name + "/" + PartitionMap.LEAVING + instance + "@" + Long.toHexString(leaseId));
    Put put =
        new Put(leaving, Bytes.of(new InstanceValue(count, false, List.of()).text()), leaseId);
    if (hasLocks) {
      commitIf(leaseId, delete, put);
    } else {
      commitIf(leaseId, delete);
    }
  }

  @CanIgnoreReturnValue
  private boolean commitIf(long leaseId, Operation... changes) {
    Txn txn = Txn.when(Condition.leaseIs(key, leaseId)).then(changes).repeatable();
    return holderKeys.commit(txn).succeeded();
  }
}
