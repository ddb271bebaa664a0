package io.leasehold.server.quota;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.raft.ReplicaMaintenance;
import io.leasehold.server.route.Reply;
import io.leasehold.server.route.RequestRouter;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Adds an entry without effect to the log when this member needs one to take a snapshot. Otherwise
 * an idle cluster would never get the space back that a defragmentation frees. Any thread.
 */
final class IdleSnapshots {
  /** A member that lags behind gets its entry late, and must not add one with each check. */
  private final AtomicBoolean hasProposed = new AtomicBoolean();

  private final ReplicaMaintenance maintenance;
  private final RequestRouter router;
  private volatile long snapshotIndex;

  IdleSnapshots(ReplicaMaintenance maintenance, RequestRouter router) {
    this.maintenance = maintenance;
    this.router = router;
  }

  void check(ReplicaMaintenance.Status status) {
    if (status.snapshotIndex() != snapshotIndex) {
      snapshotIndex = status.snapshotIndex();
      hasProposed.set(false);
    }
    if (maintenance.snapshotAwaitsEntry() && hasProposed.compareAndSet(false, true)) {
      // Leaders of all releases accept this command from a follower; applying refuses it.
      router.propose(
          ClientIdentity.MEMBER,
          new Command.Compact(Long.MAX_VALUE),
          Reply.of(outcome -> {}, why -> hasProposed.set(false)));
    }
  }
}
