package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.Description;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.lease.Renewer;
import io.leasehold.core.time.NanoClock;
import io.leasehold.core.time.RandomSource;
import io.leasehold.raft.Leadership;
import io.leasehold.raft.ReplicatedLog;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.server.memory.PendingRequestMemory;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes writes, renewals and lease queries to the current leader, and retries them until their
 * deadline. Any thread; nothing blocks. The package comment describes the life of a request.
 */
public final class RequestRouter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RequestRouter.class);

  /** Leases renewed by one request: what an event loop renews in about a millisecond. */
  public static final int BATCH_LEASES_MAX = 4096;

  /** etcd's limit for requests, which its clients know. */
  public static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(7);

  /** Memory used by a small waiting request; a large one counts as a multiple. */
  static final int REQUEST_BYTES = 200;

  /** How often an overdue request is checked again while it may still be in transit. */
  private static final long EXTENSION_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * Retry delay when no leadership change was observed: the other member may have been promoted, or
   * the connection may be back.
   */
  private static final long RETRY_MILLIS = 20;

  private static final long DEADLINE_CHECK_MILLIS = 50;

  /** A delay this long counts as a stall. Shorter pauses stay below client timeouts. */
  private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Enough time to read what clients sent during a stall. */
  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ReplicatedLog log;
  private final ReplicatedState state;
  private final Leaders leaders;
  private final PendingCommands pending;
  private final NanoClock clock;
  private final LeaseIdGenerator idGenerator;
  private final ScheduledExecutorService scheduler;
  private final PendingRequestMemory memory =
      new PendingRequestMemory(MemoryPlan.CURRENT.pendingRequestBytes());
  private final DeadlineList waiting = new DeadlineList(memory);

  @GuardedBy("itself")
  private final ArrayDeque<RoutedRequest> parked = new ArrayDeque<>();

  private final AtomicBoolean isRetryPlanned = new AtomicBoolean();
  private final AtomicBoolean isDeadlineCheckPlanned = new AtomicBoolean();
  private volatile boolean isClosed;

  /** When this member was last seen to run, if requests are waiting. */
  private volatile long ranNanos;

  /** When the last stall was detected. */
  private volatile long stalledNanos;

  private volatile boolean hasCaughtUp;

  /**
   * Lists the ways to reach a leader.
   *
   * @param ownName this member, which {@code local} stands for
   * @param remote gives the stream to the member of that name
   */
  public record Leaders(
      String ownName, LocalLeader local, Function<String, LeaderOperations> remote) {}

  /**
   * @param pending receives refusals from all leaders
   */
  public RequestRouter(
      ReplicatedLog log,
      ReplicatedState state,
      Leaders leaders,
      PendingCommands pending,
      NanoClock clock,
      RandomSource random,
      ScheduledExecutorService scheduler) {

    this.log = log;
    this.state = state;
    this.leaders = leaders;
    this.pending = pending;
    this.clock = clock;
    this.idGenerator = new LeaseIdGenerator(random);
    this.scheduler = scheduler;
    this.stalledNanos = clock.nanoTime();
  }

  /** Starts to listen for entries and changes of leadership. Call once. */
  public void start() {
    log.onApply(pending);
    log.onLeadershipChange(leadership -> retryNow());
  }

  /**
   * Renews leases from memory where possible, if this member leads.
   *
   * @param by the client, which is recorded in the leases
   * @param answers filled with the TTL in milliseconds of each lease that was renewed, else with a
   *     negative number: {@link #renew} handles those. May be {@code leaseIds} itself
   * @return how many leases were renewed
   */
  public int renewNow(Renewer by, long[] leaseIds, int count, long[] answers) {
    return leaders.local().renew(by, leaseIds, count, answers);
  }

  /**
   * Renews leases independently. The router takes ownership of the array.
   *
   * @param leaseIds at most {@link #BATCH_LEASES_MAX}
   * @return a handle that cancels the unanswered renewals
   */
  public Runnable renew(long[] leaseIds, RenewalReply reply) {
    RenewalRequest request = new RenewalRequest(this, deadline(), leaseIds, reply);
    submit(request);
    return request::giveUp;
  }

  /** Asks how much time a lease has left. */
  public void remaining(long leaseId, Reply<TimeLeft> reply) {
    submit(
        new RetriedQuery<>(
            this, deadline(), (leader, answer) -> leader.remaining(leaseId, answer), reply));
  }

  /** Creates a lease with an ID that no other lease has. */
  public void grant(
      ClientIdentity client, long ttlMillis, Description description, Reply<Outcome> reply) {
    grant(client, ttlMillis, description, deadline(), reply);
  }

  private void grant(
      ClientIdentity client,
      long ttlMillis,
      Description description,
      long deadlineNanos,
      Reply<Outcome> reply) {
    propose(
        client,
        new Command.Grant(idGenerator.next(), ttlMillis, description),
        deadlineNanos,
        Reply.of(
            outcome -> {
              if (outcome instanceof Outcome.LeaseExists) {
                grant(client, ttlMillis, description, deadlineNanos, reply);
              } else {
                reply.answered(outcome);
              }
            },
            reply::failed,
            reply::isGivenUp));
  }

  /**
   * Proposes a command, and responds when this member has applied it.
   *
   * @param client the requester, whose permissions are checked at apply time; {@link
   *     ClientIdentity#MEMBER} for this member's own commands
   */
  public void propose(ClientIdentity client, Command command, Reply<Outcome> reply) {
    propose(client, command, deadline(), reply);
  }

  /**
   * As {@link #propose(ClientIdentity, Command, Reply)}, for commands that share one deadline.
   *
   * @param deadlineNanos from {@link #deadline}; once it has passed, the command is not proposed
   */
  public void propose(
      ClientIdentity client, Command command, long deadlineNanos, Reply<Outcome> reply) {
    if (clock.nanoTime() - deadlineNanos >= 0) {
      reply.failed(RequestFailure.TIMED_OUT);
    } else {
      submit(new CommandRequest(this, pending, deadlineNanos, client, command, reply));
    }
  }

  /**
   * Calls back once reads of this member's state are linearizable with respect to everything before
   * this call.
   */
  public void readBarrier(Runnable passed, Consumer<RequestFailure> failed) {
    submit(
        new RetriedQuery<Boolean>(
            this,
            deadline(),
            (leader, answer) -> log.readBarrier(isPassed -> answerBarrier(isPassed, answer)),
            Reply.of(isPassed -> passed.run(), failed)));
  }

  /** Returns whether a read barrier has passed since this member started. */
  public boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  private void answerBarrier(boolean isPassed, Reply<Boolean> answer) {
    if (isPassed) {
      if (!hasCaughtUp) {
        hasCaughtUp = true; // written once, since every call reads it
      }
      answer.answered(true);
    } else {
      answer.failed(RequestFailure.NO_LEADER);
    }
  }

  /** Returns whether requests have a leader to go to now. */
  public boolean knowsLeader() {
    return log.leadership().leader() != null;
  }

  /**
   * Returns the number of waiting requests, excluding those served from memory. Renewals count once
   * per lease.
   */
  public int waiting() {
    return waiting.size();
  }

  /** Fails all waiting requests and all later ones. */
  @Override
  public void close() {
    isClosed = true;
    for (RoutedRequest request = waiting.poll(); request != null; request = waiting.poll()) {
      try {
        request.end(RequestFailure.STOPPING);
      } catch (RuntimeException e) {
        // Its client is gone; that must not affect other requests or the shutdown.
        LOG.debug("could not notify a waiting request of the shutdown", e);
      }
    }
  }

  /* Methods that requests call. */

  long revision() {
    return state.revision();
  }

  long nanoTime() {
    return clock.nanoTime();
  }

  /**
   * Returns whether a client's cancellation may still be unread, because this member has just
   * resumed after a stall.
   *
   * @param beganNanos when the request arrived
   */
  boolean mayMissReset(long beganNanos) {
    long stalled = stalledNanos;
    return stalled - beganNanos > 0 && clock.nanoTime() - stalled < CATCH_UP_NANOS;
  }

  /** Detects stalls of this member. Runs frequently on the scheduler while requests wait. */
  private void detectStall() {
    long nowNanos = clock.nanoTime();
    if (nowNanos - ranNanos > STALL_NANOS) {
      stalledNanos = nowNanos;
    }
    ranNanos = nowNanos;
  }

  void forget(RoutedRequest request) {
    waiting.remove(request);
  }

  /** Schedules a request for a retry soon. */
  void park(RoutedRequest request) {
    synchronized (parked) {
      parked.add(request);
    }
    planRetry(RETRY_MILLIS);
  }

  /** Schedules a prompt check of the {@link PendingCommands} queue. */
  void retrySoon() {
    planRetry(RETRY_MILLIS);
  }

  /** Retries all parked requests now. */
  void retryNow() {
    planRetry(0);
  }

  /** Returns whether this member knows that no renewal of a lease will be acknowledged any more. */
  public boolean areRenewalsStopped(long leaseId) {
    Lease lease = state.leases().get(leaseId);
    return lease != null && lease.areRenewalsStopped();
  }

  /** Runs a task on the scheduler after a delay, unless the scheduler shuts down first. */
  public void later(Runnable action, long delayNanos) {
    try {
      var unused = scheduler.schedule(action, delayNanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("too late: the member is stopping", e);
    }
  }

  /** Returns the memory of waiting requests, which also counts writes before they are proposed. */
  public PendingRequestMemory memory() {
    return memory;
  }

  /** Returns the deadline of a request that arrives now, by this router's clock. */
  public long deadline() {
    return clock.nanoTime() + DEADLINE_NANOS;
  }

  private void submit(RoutedRequest request) {
    RequestFailure refusal =
        !waiting.add(request)
            ? RequestFailure.OVERLOADED
            : isClosed ? RequestFailure.STOPPING : null;
    if (refusal == null) {
      planDeadlineCheck();
      attempt(request);
    } else {
      request.end(refusal);
    }
  }

  private void attempt(RoutedRequest request) {
    long nowNanos = clock.nanoTime();
    // A large command may get its turn just before the next check extends its deadline.
    boolean isOverdue = nowNanos - request.deadlineNanos >= 0 && !request.mayBeInTransit(nowNanos);
    if (request.isGivenUp() || isOverdue) {
      // The client no longer waits, and running the request now could undo later changes.
      fail(request);
      return;
    }
    Leadership leadership = log.leadership();
    LeaderOperations leader = leader(leadership);
    if (leader == null) {
      request.park();
    } else {
      request.attempt(leader, leadership.term());
    }
  }

  private @Nullable LeaderOperations leader(Leadership leadership) {
    if (leadership.isLeader()) {
      return log.lessor() == null ? null : leaders.local();
    }
    String leader = leadership.leader();
    return leader == null || leader.equals(leaders.ownName())
        ? null
        : leaders.remote().apply(leader);
  }

  private void planRetry(long delayMillis) {
    if (delayMillis > 0 && !isRetryPlanned.compareAndSet(false, true)) {
      return;
    }
    try {
      var unused = scheduler.schedule(this::retryParked, delayMillis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The scheduler is shut down after this router is closed, so no request waits any more.
      isClosed = true;
    }
  }

  private void retryParked() {
    isRetryPlanned.set(false);
    if (isDeadlineCheckPlanned.get()) {
      detectStall();
    }
    if (pending.admitQueued()) {
      retrySoon();
    }
    int count;
    synchronized (parked) {
      count = parked.size();
    }
    for (int i = 0; i < count; i++) {
      RoutedRequest request;
      synchronized (parked) {
        request = parked.poll();
      }
      if (request == null) {
        return;
      }
      if (!request.isCompleted()) {
        request.isolated(() -> attempt(request));
      }
    }
  }

  private void planDeadlineCheck() {
    if (!isDeadlineCheckPlanned.get() && isDeadlineCheckPlanned.compareAndSet(false, true)) {
      ranNanos = clock.nanoTime();
      later(this::failOverdue, TimeUnit.MILLISECONDS.toNanos(DEADLINE_CHECK_MILLIS));
    }
  }

  private void failOverdue() {
    detectStall();
    isDeadlineCheckPlanned.set(false);
    if (waiting.size() > 0) {
      planDeadlineCheck();
    }
    long nowNanos = clock.nanoTime();
    for (RoutedRequest request = waiting.pollDue(nowNanos);
        request != null;
        request = waiting.pollDue(nowNanos)) {
      RoutedRequest overdue = request;
      if (!knowsLeader()
          || !overdue.mayBeInTransit(nowNanos)
          || !waiting.addAgain(overdue, nowNanos + EXTENSION_NANOS)) {
        overdue.isolated(() -> fail(overdue));
      }
    }
  }

  private void fail(RoutedRequest overdue) {
    overdue.end(knowsLeader() ? RequestFailure.TIMED_OUT : RequestFailure.NO_LEADER);
  }
}
