package io.leasehold.raft.jraft.lead;

import io.leasehold.core.command.Command;
import io.leasehold.core.lease.LeaseTable;
import io.leasehold.core.lessor.Lessor;
import io.leasehold.core.lessor.LessorConfig;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.state.LockDelay;
import io.leasehold.core.text.Words;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.FatalErrorHandler;
import io.leasehold.raft.ReplicaObserver;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a lessor when this member becomes leader, and discards it when leadership ends. On the
 * apply thread, unless noted otherwise.
 */
public final class LessorLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(LessorLifecycle.class);

  private static final Command NO_OP = new Command.NoOp();
  private static final long NO_OP_PAUSE_MILLIS = 50;

  private final LessorConfig config;
  private final LeaseTable leases;
  private final LeaseChangeForwarder changes;
  private final CommandLog log;
  private final Supplier<@Nullable Command> firstCommand;
  private final LeadershipTracker leadership;
  private final NanoClock clock;
  private final ScheduledExecutorService timer;
  private final ReplicaObserver observer;
  private final FatalErrorHandler fatal;

  /**
   * The term resumed after a failed transfer, whose lessor is waiting to start; NOT_FENCED for
   * none.
   */
  private volatile long awaitedTerm = Command.NOT_FENCED;

  private volatile boolean isStopped;

  private long lastLedTerm;
  private @Nullable Lessor lessor;
  private @Nullable LessorThread thread;
  private @Nullable LessorThread formerThread;

  /**
   * Gives access to what a lessor needs of the applied state.
   *
   * @param firstCommand supplies the next command to apply before serving clients, or null if there
   *     is none
   */
  public record State(
      LeaseTable leases, LeaseChangeForwarder changes, Supplier<@Nullable Command> firstCommand) {}

  public LessorLifecycle(
      LessorConfig config,
      State state,
      CommandLog log,
      LeadershipTracker leadership,
      NanoClock clock,
      ScheduledExecutorService timer,
      ReplicaObserver observer,
      FatalErrorHandler fatal) {
    this.config = config;
    this.leases = state.leases();
    this.changes = state.changes();
    this.log = log;
    this.firstCommand = state.firstCommand();
    this.leadership = leadership;
    this.clock = clock;
    this.timer = timer;
    this.observer = observer;
    this.fatal = fatal;
  }

  /**
   * Called when this member becomes leader.
   *
   * @return whether it resumes the same term after a failed transfer
   */
  public boolean begin(long term) {
    boolean leadsOn = term == lastLedTerm;
    lastLedTerm = term;
    if (leadsOn) {
      promoteAfterPendingProposals(term);
    } else {
      promoteWhenPrepared(term);
    }
    return leadsOn;
  }

  /** Promotes the lessor once no command is left that must precede clients' commands. */
  private void promoteWhenPrepared(long term) {
    Command first = firstCommand.get();
    if (first == null) {
      awaitedTerm = Command.NOT_FENCED;
      promote(term);
    } else {
      awaitedTerm = term;
      promoteBehind(first, term);
    }
  }

  /** Called when this member stops leading; the reason is logged. */
  public void end(String why) {
    awaitedTerm = Command.NOT_FENCED;
    if (lessor != null && thread != null) {
      lessor.demote();
      thread.stop();
      LOG.info("lost leadership at term {}: {}", lessor.term(), why);
      lessor = null;
      formerThread = thread;
      thread = null;
    }
    changes.forwardTo(null);
    leadership.follows(0, null);
  }

  /** Prevents any further promotion. Any thread. */
  public void stop() {
    isStopped = true;
  }

  public boolean isPromoted() {
    return lessor != null;
  }

  /** Appends a no-op if this member leads. Any thread. */
  public void proposeNoOp() {
    Lessor promoted = leadership.lessor();
    if (promoted != null) {
      log.propose(NO_OP, promoted.term(), result -> {});
    }
  }

  /**
   * Resumes leadership in the same term after a failed transfer. The previous lessor's proposals
   * carry this term and may still commit, but an expiry revoke must not follow a renewal
   * acknowledged by the new lessor. The new lessor therefore waits for a no-op ordered after those
   * proposals.
   */
  private void promoteAfterPendingProposals(long term) {
    awaitedTerm = term;
    awaitFormerThread();
    promoteBehind(NO_OP, term);
  }

  /**
   * Waits until the former lessor's thread has ended, which takes it one tick at most: it must not
   * mark a lease, or propose its revoke, once the next lessor has set the deadlines.
   */
  private void awaitFormerThread() {
    if (formerThread != null) {
      formerThread.awaitEnd();
      formerThread = null;
    }
  }

  private void promoteBehind(Command command, long term) {
    log.propose(
        command,
        term,
        result -> {
          if (awaitedTerm != term || isStopped) {
            return;
          }
          if (result instanceof ProposalResult.Applied) {
            // Runs on the apply thread, which completes applied proposals.
            promoteWhenPrepared(term);
          } else {
            ScheduledFuture<?> unused =
                timer.schedule(
                    () -> promoteBehind(command, term), NO_OP_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
          }
        });
  }

  private void promote(long term) {
    long begunNanos = clock.nanoTime();
    awaitFormerThread();
    LessorThread newThread = new LessorThread(clock, fatal);
    Lessor promoted = new Lessor(term, config, leases, clock, log, observer, newThread::wakeUp);
    promoted.promote();
    lessor = promoted;
    changes.forwardTo(promoted);
    thread = newThread;
    newThread.start(promoted);
    leadership.leads(promoted);
    proposeFirstEntry(term);
    long tookNanos = clock.nanoTime() - begunNanos;
    observer.promoted(tookNanos);
    LOG.info(
        "became leader at term {}: took over {} in {} ms",
        term,
        Words.count(leases.size(), "lease"),
        tookNanos / 1_000_000);
    if (new LockDelay(leases).isActive()) {
      LOG.warn(
          "after the restore, no lock is granted until the lease {} has expired or is revoked",
          Long.toHexString(LockDelay.LEASE_ID));
    }
  }

  /**
   * Appends the first entry of a term, retrying if the log rejects it. Readers such as {@link
   * ReadBarrier} may wait for it. It also shows members which commands of earlier terms were not
   * applied, even if their clients write nothing else. It names the leader, so operators can see
   * when leadership changed.
   */
  private void proposeFirstEntry(long term) {
    String leader = leadership.leadership().leader();
    log.propose(
        leader == null ? NO_OP : new Command.NoOp(leader),
        term,
        result -> {
          Lessor promoted = leadership.lessor();
          boolean isLeading = promoted != null && promoted.term() == term && !isStopped;
          if (isLeading && result instanceof ProposalResult.Rejected) {
            ScheduledFuture<?> unused =
                timer.schedule(
                    () -> proposeFirstEntry(term), NO_OP_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
          }
        });
  }
}
