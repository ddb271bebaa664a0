package io.leasehold.raft.propose;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.memory.BytePool;
import org.jspecify.annotations.Nullable;

/**
 * Rejects commands that create a lease while the leases fill their memory limit, and passes all
 * other commands to the log.
 *
 * <p>The leader decides before it proposes, because the result of an entry must not depend on a
 * member's heap (rule S10). Any thread.
 */
public final class LeaseAdmission implements CommandLog {
  /**
   * The leases that lock holders need to finish their work may exceed the limit by this fraction of
   * it.
   */
  private static final int RESERVE_FRACTION = 8;

  /** The leases in flight may exceed the limit by this fraction of it. */
  private static final int IN_FLIGHT_FRACTION = 32;

  private final CommandLog log;
  private final LeaseTable leases;
  private final long bytesMax;
  private final BytePool inFlight;

  public LeaseAdmission(CommandLog log, LeaseTable leases, long bytesMax) {
    this.log = log;
    this.leases = leases;
    this.bytesMax = bytesMax;
    this.inFlight = new BytePool(bytesMax / IN_FLIGHT_FRACTION);
  }

  @Override
  public void propose(Command command, long term, Callback callback) {
    propose(LoggedCommand.of(command), term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, Callback callback) {
    Command.Grant grant = grantOf(command.command());
    // A repeated acquire finds the lease of its earlier attempt.
    if (grant == null || leases.get(grant.leaseId()) != null) {
      log.propose(command, term, callback);
      return;
    }
    long reserve = grant.description().mayUseReserve() ? bytesMax / RESERVE_FRACTION : 0;
    long room = bytesMax + reserve - leases.heapBytes();
    long bytes = LeaseTable.heapBytesOfFirst(grant.description());
    if (room <= 0) {
      callback.complete(new ProposalResult.Rejected(Rejection.NO_LEASE_MEMORY));
    } else if (!inFlight.tryResize(0, bytes, room + inFlight.bytesMax())) {
      // Most leases share their holder and need much less, so the sender retries.
      callback.complete(new ProposalResult.Rejected(Rejection.OVERLOADED));
    } else {
      log.propose(
          command,
          term,
          result -> {
            inFlight.release(bytes);
            callback.complete(result);
          });
    }
  }

  private static Command.@Nullable Grant grantOf(Command command) {
    if (command instanceof Command.Acquire acquire) {
      return acquire.token() == 0 ? acquire.grant() : null;
    }
    return command instanceof Command.Grant grant ? grant : null;
  }
}
