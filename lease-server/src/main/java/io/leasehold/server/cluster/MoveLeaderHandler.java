package io.leasehold.server.cluster;

import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.server.route.RequestRouter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Transfers leadership to the member that an operator names, and reports when it leads. Any thread.
 */
public final class MoveLeaderHandler {
  private final ReplicatedLog log;
  private final ScheduledExecutorService scheduler;

  private final List<Transfer> waiting = new CopyOnWriteArrayList<>();

  public MoveLeaderHandler(ReplicatedLog log, ScheduledExecutorService scheduler) {
    this.log = log;
    this.scheduler = scheduler;
    log.onLeadershipChange(this::leadershipChanged);
  }

  /**
   * Transfers leadership to a member.
   *
   * @param done called once, before other requests would time out, with whether the member now
   *     leads
   */
  void transferTo(String member, Consumer<Boolean> done) {
    transferTo(
        member,
        refused -> {
          if (!log.transferLeadership(member)) {
            refused.run();
          }
        },
        done);
  }

  /**
   * As above.
   *
   * @param begin starts the transfer, and runs its argument if that is refused
   */
  void transferTo(String member, Consumer<Runnable> begin, Consumer<Boolean> done) {
    Transfer transfer = new Transfer(member, done);
    waiting.add(transfer);
    var unused =
        scheduler.schedule(
            () -> transfer.end(false), RequestRouter.DEADLINE_NANOS, TimeUnit.NANOSECONDS);
    if (member.equals(log.leadership().leader())) {
      transfer.end(true);
    } else {
      begin.accept(() -> transfer.end(false));
    }
  }

  private void leadershipChanged(Leadership leadership) {
    for (Transfer transfer : waiting) {
      if (transfer.member.equals(leadership.leader())) {
        transfer.end(true);
      }
    }
  }

  private final class Transfer {
    private final String member;
    private final Consumer<Boolean> done;
    private final AtomicBoolean isEnded = new AtomicBoolean();

    Transfer(String member, Consumer<Boolean> done) {
      this.member = member;
      this.done = done;
    }

    void end(boolean isLeading) {
      if (isEnded.compareAndSet(false, true)) {
        waiting.remove(this);
        done.accept(isLeading);
      }
    }
  }
}
