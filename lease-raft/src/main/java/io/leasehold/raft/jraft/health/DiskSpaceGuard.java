package io.leasehold.raft.jraft.health;

import com.alipay.sofa.jraft.entity.PeerId;
import io.leasehold.core.command.Command;
import io.leasehold.raft.directory.DiskSpace;
import io.leasehold.raft.jraft.rpc.Replicators;
import io.leasehold.raft.time.PeriodicCheck;
import io.leasehold.raft.time.Pulse;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects grants and puts on the leader while a voter is low on disk space and no majority is known
 * to have enough.
 *
 * <p>One full member of three blocks nothing, since the other two are a majority. Renewals and
 * commands that shrink the state are always accepted. Any thread may query; disks are checked on
 * the executor.
 */
public final class DiskSpaceGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceGuard.class);
  private static final long CHECK_MILLIS = 1_000;

  private final Replicators replicators;
  private final DiskSpace own;
  private final Supplier<List<PeerId>> others;
  private final BooleanSupplier leads;
  private final PeriodicCheck check;
  private volatile boolean refuses;

  /**
   * @param others the other voters
   * @param leads returns whether this member leads
   * @param executor may wait for the disk
   */
  public DiskSpaceGuard(
      DiskSpace own,
      Replicators replicators,
      Supplier<List<PeerId>> others,
      BooleanSupplier leads,
      Executor executor) {
    this.replicators = replicators;
    this.leads = leads;
    this.own = own;
    this.others = others;
    this.check = new PeriodicCheck(executor, () -> true, this::check);
  }

  public void start(Pulse pulse) {
    check.start(pulse, CHECK_MILLIS);
  }

  public void stop() {
    check.stop();
  }

  /** Checks the disks ahead of the schedule. Does not block. */
  public void checkSoon() {
    check.runSoon();
  }

  /** Returns whether the leader refuses a command for lack of disk space. */
  public boolean refuses(Command command) {
    return refuses && needsSpace(command);
  }

  private static boolean needsSpace(Command command) {
    return switch (command.type()) {
      case GRANT -> true;
      case ACQUIRE -> ((Command.Acquire) command).token() == 0;
      case TRANSACT -> ((Command.Transact) command).txn().hasPut();
      case HAND_OVER,
          STOP_RENEWALS,
          RELEASE,
          REVOKE,
          CHECKPOINT,
          REGISTER_MEMBER,
          CHANGE_MEMBERS,
          COMPACT,
          SET_ALARM,
          CHANGE_AUTH,
          COMPLETE_RESTORE,
          BIND_INCARNATION,
          SET_CLUSTER_VERSION,
          NO_OP ->
          false;
    };
  }

  void check() {
    own.check();
    int lacking = own.isShort() ? 1 : 0;
    int withSpace = 1 - lacking;
    List<PeerId> followers = others.get();
    for (PeerId follower : followers) {
      Replicators.Space space = replicators.space(follower);
      lacking += space == Replicators.Space.LACKING ? 1 : 0;
      withSpace += space == Replicators.Space.ENOUGH ? 1 : 0;
    }
    boolean refusesNow =
        leads.getAsBoolean() && lacking > 0 && withSpace < (followers.size() + 1) / 2 + 1;
    if (refuses != refusesNow) {
      refuses = refusesNow;
      LOG.warn(
          refusesNow
              ? "refusing grants and puts: too few members are known to have enough disk space (members low on space: {})"
              : "accepting grants and puts again: enough members have disk space",
          lacking);
    }
  }
}
