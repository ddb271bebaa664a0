package io.leasehold.core.state;

import io.leasehold.core.command.Description;
import io.leasehold.core.lease.Holder;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.LeaseTable;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a restored cluster from granting locks, until the holders that its backup does not know
 * have stopped.
 *
 * <p>The delay is a lease that the restore creates and that no client renews. Rule S1 therefore
 * keeps it from ending early, also across restarts and leader changes. Any thread.
 */
public final class LockDelay {
  /** The ID of that lease: "restored" in ASCII. */
  public static final long LEASE_ID = 0x726573746f726564L;

  /** The shortest default. A lock that was taken after the backup may have had any TTL. */
  public static final Duration DEFAULT_MIN = Duration.ofSeconds(60);

  /** No user has this ID, so no client can grant such a lease, and only root can revoke it. */
  private static final long OWNER = Long.MAX_VALUE;

  private static final String REVISION_LABEL = "backup-revision";

  private final LeaseTable leases;

  public LockDelay(LeaseTable leases) {
    this.leases = leases;
  }

  /** Returns the holder to record with the lease. */
  public static Holder holder(long backupRevision) {
    var labels = new TreeMap<>(Map.of(REVISION_LABEL, Long.toString(backupRevision)));
    return new Holder("", OWNER, "", new Description("lock delay after a restore", labels));
  }

  /** Returns whether a lease is that of a delay. */
  public static boolean isOwn(long leaseId, Holder holder) {
    return leaseId == LEASE_ID && holder.userId() == OWNER;
  }

  public boolean isActive() {
    return lease() != null;
  }

  /** Returns whether a delay is active, and a token is younger than its backup. */
  boolean delays(long token) {
    Lease lease = lease();
    return lease != null
        && token > Long.parseLong(lease.holder().description().labels().get(REVISION_LABEL));
  }

  private @Nullable Lease lease() {
    Lease lease = leases.get(LEASE_ID);
    return lease != null && isOwn(lease.id(), lease.holder()) ? lease : null;
  }
}
