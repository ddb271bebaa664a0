package io.leasehold.server.route;

import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.key.KeyRefusal;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.propose.CommandSize;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that each client command is applied once, and finds its outcome in the log.
 *
 * <p>Each attempt to append a command has a number in its request ID, and is for the leader of one
 * term. It was applied when this member applies an entry with that ID. It was not, and never will
 * be, when this member applies an entry of a later term, and has applied every entry since the
 * attempt began. A leader's refusal proves the same for a command that was sent once. Only then is
 * there another attempt.
 *
 * <p>When the stream to the leader breaks and the term is unchanged, the same ID is sent again; the
 * leader appends it once. Numbers below {@link #oldest} are never sent again.
 *
 * <p>Any thread. The lock guards the attempts of all requests, and is never held during outside
 * calls.
 */
public final class PendingCommands implements EntryListener {
  /**
   * Maximum attempts with an unknown outcome. Further commands are queued, so that a few members
   * cannot overload the leader.
   */
  static final int ATTEMPTS_MAX = 1 << 14;

  /** The same in units of {@link RoutedRequest#weight}: 32 MiB. */
  private static final int WEIGHT_MAX = (32 << 20) / RequestRouter.REQUEST_BYTES;

  private final long member;
  private final long start;
  private final LongAdder failures = new LongAdder();

  /** Requests whose last attempt has an unknown outcome, by its number, ascending. */
  private final LinkedHashMap<Long, Request> attempts = new LinkedHashMap<>();

  private int attemptsWeight;

  /** Requests that wait for an attempt slot, in order. The router has a limit on them. */
  private final LinkedHashSet<Request> queued = new LinkedHashSet<>();

  private long lastNumber;
  private volatile long appliedTerm;

  /**
   * @param member ID of this member
   * @param start random number that names this process
   */
  public PendingCommands(long member, long start) {
    this.member = member;
    this.start = start;
  }

  /** Returns a request that proposes a client's command. */
  RoutedRequest request(
      RequestRouter router,
      long deadlineNanos,
      ClientIdentity client,
      Command command,
      Reply<Outcome> reply) {
    return new Request(router, deadlineNanos, client, command, reply);
  }

  /** Returns the lowest number that may be sent again. */
  public synchronized long oldest() {
    Iterator<Long> numbers = attempts.keySet().iterator();
    return numbers.hasNext() ? numbers.next() : lastNumber + 1;
  }

  /** Records that the leader has not appended a command that was sent to it. */
  public void refused(long number, Rejection why) {
    Request request;
    boolean isFinal;
    synchronized (this) {
      request = attempts.get(number);
      if (request == null || !request.isSent) {
        return;
      }
      request.isSent = false;
      // Of a command that was sent twice, the other copy may have been appended.
      isFinal = request.copies == 1;
      if (isFinal) {
        remove(number);
        request.isDecided = why == Rejection.NO_SPACE;
      }
    }
    if (isFinal && why == Rejection.NO_SPACE) {
      // The same response as under the NOSPACE alarm.
      long revision = request.router.replica().revision();
      RequestRouter.guarded(
          request, () -> request.answer(new Outcome.KeysRefused(KeyRefusal.NO_SPACE, revision)));
    } else {
      request.router.park(request);
    }
  }

  /**
   * Handles the end of the stream to a leader: its commands are resent.
   *
   * @param term the last term for which commands were sent on that stream
   */
  public void streamEnded(long term) {
    List<Request> again = new ArrayList<>();
    synchronized (this) {
      for (Request request : attempts.values()) {
        if (request.isSent && request.term <= term) {
          request.isSent = false;
          again.add(request);
        }
      }
    }
    again.forEach(request -> request.router.park(request));
  }

  @Override
  public void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes) {
    termReaches(term);
    for (int i = 0; i < commands.size(); i++) {
      RequestId id = commands.get(i).request();
      if (id.start() == start && id.member() == member) {
        Request request = decide(id.number());
        if (request != null) {
          Outcome outcome = outcomes.get(i);
          RequestRouter.guarded(request, () -> request.answer(outcome));
        }
      }
    }
  }

  @Override
  public void skipped(long term) {
    synchronized (this) {
      attempts.values().forEach(request -> request.isMaybeSkipped = true);
    }
    termReaches(term);
  }

  /** Records that no entry of an earlier term will be applied: its attempts are over. */
  private void termReaches(long term) {
    if (term <= appliedTerm) {
      return;
    }
    List<Request> over = new ArrayList<>();
    List<Request> lost = new ArrayList<>();
    List<Request> again = new ArrayList<>();
    synchronized (this) {
      appliedTerm = term;
      attempts.values().stream().filter(request -> request.term < term).forEach(over::add);
      for (Request request : over) {
        remove(request.number);
        if (request.isMaybeSkipped) {
          request.isDecided = true;
          lost.add(request);
        } else if (request.isSent) {
          again.add(request);
        } // else it is parked already
      }
    }
    for (Request request : lost) {
      RequestRouter.guarded(request, () -> request.end(RequestFailure.UNKNOWN_OUTCOME));
    }
    again.forEach(request -> request.router.park(request));
    if (!over.isEmpty()) {
      over.get(0).router.retryNow();
    }
  }

  /** Returns how many commands wait for the log, or for their turn. */
  public synchronized int size() {
    return attempts.size() + queued.size();
  }

  /** Returns how many commands have failed without an outcome. */
  public long failures() {
    return failures.sum();
  }

  /** Removes an attempt that was applied, and prevents any further attempt of its request. */
  private synchronized @Nullable Request decide(long number) {
    Request request = remove(number);
    if (request != null) {
      request.isDecided = true;
    }
    return request;
  }

  private synchronized @Nullable Request remove(long number) {
    Request request = attempts.remove(number);
    if (request != null) {
      request.number = 0;
      attemptsWeight -= request.weight;
    }
    return request;
  }

  /**
   * Retries queued requests as capacity allows.
   *
   * @return whether any request is queued
   */
  boolean admitQueued() {
    List<Request> admitted = new ArrayList<>();
    boolean isAnyQueued;
    synchronized (this) {
      int attemptsThen = attempts.size();
      int weightThen = attemptsWeight;
      for (Iterator<Request> inOrder = queued.iterator(); inOrder.hasNext(); ) {
        Request next = inOrder.next();
        if (next.isCompleted()) {
          inOrder.remove();
        } else if (isFull(attemptsThen, weightThen)) {
          break;
        } else {
          attemptsThen++;
          weightThen += next.weight;
          if (!next.isAdmitted) {
            next.isAdmitted = true;
            admitted.add(next);
          }
        }
      }
      isAnyQueued = !queued.isEmpty();
    }
    admitted.forEach(request -> request.router.park(request));
    return isAnyQueued;
  }

  private static boolean isFull(int attempts, int weight) {
    return attempts >= ATTEMPTS_MAX || weight >= WEIGHT_MAX;
  }

  /** Proposes one command, and tracks its attempts. */
  private final class Request extends RoutedRequest {
    private final ClientIdentity client;
    private final Command command;
    private final int weight;
    private final Reply<Outcome> reply;
    private final long beganNanos;

    /* The last attempt. Guarded by the lock. */

    /** Its number; 0 when the outcome of all attempts is known. */
    private long number;

    /** The term that it is for. */
    private long term;

    /** How often it was sent, at least in part. */
    private int copies;

    /** Whether a copy is with the leader, or on its way there, as far as this member knows. */
    private boolean isSent;

    /** Whether its entry may have been replaced by a snapshot. */
    private boolean isMaybeSkipped;

    /**
     * Whether its answer is known. The answer is sent outside the lock, and a retry that runs
     * before that must not send the command again.
     */
    private boolean isDecided;

    /** Whether it is in the queue, and its turn has come. */
    private boolean isAdmitted;

    Request(
        RequestRouter router,
        long deadlineNanos,
        ClientIdentity client,
        Command command,
        Reply<Outcome> reply) {
      super(router, deadlineNanos);
      this.client = client;
      this.command = command;
      this.weight = 1 + CommandSize.of(command).bytes() / RequestRouter.REQUEST_BYTES;
      this.reply = reply;
      this.beganNanos = router.nanoTime();
    }

    @Override
    int weight() {
      return weight;
    }

    @Override
    void attempt(LeaderOperations leader, long termNow) {
      if (joinsQueue()) {
        router.retrySoon();
        return;
      }
      // A client that has given up may have written something else through another member.
      LoggedCommand sent = router.mayMissReset(beganNanos) ? null : send(termNow);
      if (sent == null) {
        router.park(this);
      } else {
        leader.append(sent, termNow);
      }
    }

    /**
     * Queues the request and returns true if there is no capacity or other requests are waiting.
     */
    private boolean joinsQueue() {
      synchronized (PendingCommands.this) {
        boolean isItsTurn =
            number != 0
                || (!isFull(attempts.size(), attemptsWeight) && (isAdmitted || queued.isEmpty()));
        if (!isItsTurn) {
          queued.add(this); // where it is already, if it had its turn and others were quicker
          isAdmitted = false;
        }
        return !isItsTurn;
      }
    }

    /**
     * Records that the command is being sent to the leader of a term, before it can be applied.
     *
     * @return the command with its request ID; null when it must not be sent now
     */
    private @Nullable LoggedCommand send(long termNow) {
      synchronized (PendingCommands.this) {
        boolean isRepeated = number != 0;
        boolean isMaybeApplied = isRepeated && (term != termNow || isMaybeSkipped);
        if (termNow < appliedTerm || isMaybeApplied || isDecided || isCompleted()) {
          return null;
        }
        if (!isRepeated) {
          if (isFull(attempts.size(), attemptsWeight)) {
            return null;
          }
          queued.remove(this);
          isAdmitted = false;
          attemptsWeight += weight;
          number = ++lastNumber;
          term = termNow;
          copies = 0;
          isMaybeSkipped = false;
          attempts.put(number, this);
        }
        copies++;
        isSent = true;
        return new LoggedCommand(new RequestId(member, start, number), client, command);
      }
    }

    /** The command was applied on this member, or refused permanently. */
    void answer(Outcome outcome) {
      if (tryComplete()) {
        reply.answered(outcome);
      }
    }

    @Override
    public boolean isGivenUp() {
      return reply.isGivenUp();
    }

    @Override
    void fail(RequestFailure failure) {
      boolean mayBeApplied;
      synchronized (PendingCommands.this) {
        mayBeApplied = number != 0 && remove(number) != null;
      }
      failures.increment();
      boolean isOverdue =
          failure == RequestFailure.TIMED_OUT || failure == RequestFailure.NO_LEADER;
      reply.failed(mayBeApplied && isOverdue ? RequestFailure.UNKNOWN_OUTCOME : failure);
    }
  }
}
