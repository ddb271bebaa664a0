package io.leasehold.client.internal.cluster;

import io.leasehold.client.Bytes;
import io.leasehold.client.internal.ClientExecutors;
import io.leasehold.client.internal.LockTimes;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.grpc.GrpcKeyValue;
import io.leasehold.client.internal.protocol.LockProtocol;
import io.leasehold.client.internal.time.MonotonicClock;
import java.util.function.Function;

/**
 * Lists what it takes to acquire and hold a lock in one cluster, beyond its lease.
 *
 * <p>Futures of the direct methods complete on the thread that received the response, so their
 * callbacks must not block. All other futures complete on {@link ClientExecutors#callbacks}.
 *
 * @param clusterOf returns the context of the cluster that owns a key: this one, unless the client
 *     has several
 */
public record LockContext(
    LeaseContext leasing,
    LockProtocol.Service service,
    ObservableKeys observableKeys,
    ConnectAllowance connectAllowance,
    HoldChecker holdChecker,
    DroppedHolds droppedHolds,
    LockTimes lockTimes,
    ClientExecutors executors,
    ClientIdentity identity,
    FenceSettings fences,
    Function<Bytes, LockContext> clusterOf) {
  public Scheduler scheduler() {
    return leasing.scheduler();
  }

  public MonotonicClock clock() {
    return scheduler().clock();
  }

  public GrpcKeyValue keys() {
    return observableKeys.keys();
  }

  /** Returns whether the client was closed, or is being closed. */
  public boolean isClosed() {
    return scheduler().isClosed().getAsBoolean();
  }
}
