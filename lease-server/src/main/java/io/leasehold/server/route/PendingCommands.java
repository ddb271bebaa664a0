package io.leasehold.server.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.EntryListener;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that each client command is applied at most once, and finds its outcome in the log.
 *
 * <p>An <em>attempt</em> asks the leader of one term to append a command under a new number, which
 * is part of its request ID. It is open until this member knows whether it was applied. This class
 * owns the {@link CommandState} of each request, and each transition is one of its methods:
 *
 * <pre>
 * method       from                     to
 * enqueue      READY, ADMITTED          QUEUED    if there is no capacity, or others came first
 * admitQueued  QUEUED                   ADMITTED  in order of arrival
 * send         READY, ADMITTED          SENT      opens an attempt
 *              IN_DOUBT                 RESENT    under the same number, in the same term
 * streamEnded  SENT, RESENT             IN_DOUBT
 * refused      SENT                     READY     or DECIDED, if the leader has no room
 *              RESENT                   IN_DOUBT
 * applied      SENT, IN_DOUBT, RESENT   DECIDED   the entry has its request ID
 * termReached  SENT, IN_DOUBT, RESENT   READY     or DECIDED, if a snapshot may contain its entry
 * abandon      any                      DECIDED   the deadline has passed, or the member stops
 * </pre>
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A request has at most one open attempt, and the next one needs proof that the last was not
 *       applied. One proof is the refusal of its only copy. The other is an applied entry of a
 *       later term, if this member has applied every entry since the attempt began.
 *   <li>The leader appends a number once. It may forget numbers below {@link #oldest}, which are
 *       never sent again.
 *   <li>A request that is READY, ADMITTED or IN_DOUBT has exactly one retry pending or running. No
 *       other has one that could send it.
 * </ul>
 *
 * <p>Any thread. Transitions happen under the lock, and retries and answers after it is released. A
 * retry may run in between, which is why a request is DECIDED before it is answered.
 */
public final class PendingCommands implements EntryListener {
  /**
   * Maximum open attempts. Further commands are queued, so that they cannot overload the leader.
   */
  static final int ATTEMPTS_MAX = 1 << 14;

  /** The same for small commands, in units of {@link RoutedRequest#weight}. */
  private static final long SMALL_WEIGHT_MAX =
      MemoryPlan.CURRENT.sentSmallBytes() / RequestRouter.REQUEST_BYTES;

  /** Large commands get a smaller share, because the leader has to hold those of all members. */
  private static final long LARGE_WEIGHT_MAX =
      MemoryPlan.CURRENT.sentLargeBytes() / RequestRouter.REQUEST_BYTES;

  private final long member;
  private final long start;

  /** Requests with an open attempt, by its number, ascending. */
  @GuardedBy("this")
  private final LinkedHashMap<Long, CommandRequest> attempts = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Load load = new Load();

  /** Requests that are QUEUED or ADMITTED, in order. The router has a limit on them. */
  @GuardedBy("this")
  private final LinkedHashSet<CommandRequest> queue = new LinkedHashSet<>();

  @GuardedBy("this")
  private long lastNumber;

  /** The entries of attempts up to this number may be in a snapshot that replaced the state. */
  @GuardedBy("this")
  private long lastSkippedNumber;

  @GuardedBy("this")
  private long failures;

  private volatile long appliedTerm;

  /** The number of the large command that was applied last. */
  private volatile long largeApplied;

  /**
   * @param member ID of this member
   * @param start random number that names this process
   */
  public PendingCommands(long member, long start) {
    this.member = member;
    this.start = start;
  }

  /** Queues a request that has to wait for its turn, and returns whether it has to. */
  synchronized boolean enqueue(CommandRequest request) {
    boolean mustWait =
        switch (request.state) {
          case READY, QUEUED -> load.isFullFor(request) || !mayPassQueue(request);
          case ADMITTED -> load.isFullFor(request);
          case SENT, IN_DOUBT, RESENT, DECIDED -> false;
        };
    if (mustWait) {
      queue.add(request); // one that was admitted keeps its position
      request.state = CommandState.QUEUED;
    }
    return mustWait;
  }

  /** A small command does not wait behind a large one. */
  @GuardedBy("this")
  private boolean mayPassQueue(CommandRequest request) {
    return queue.isEmpty()
        || (request.state == CommandState.READY
            && !request.isLarge()
            && queue.iterator().next().isLarge());
  }

  /** Retries queued requests as capacity allows, and returns whether any request is queued. */
  boolean admitQueued() {
    List<CommandRequest> admitted = new ArrayList<>();
    boolean isAnyQueued;
    synchronized (this) {
      Load planned = load.copy();
      for (CommandRequest request : queue) {
        if (planned.isFullFor(request)) {
          break;
        }
        planned.add(request);
        if (request.state == CommandState.QUEUED) {
          request.state = CommandState.ADMITTED;
          admitted.add(request);
        }
      }
      isAnyQueued = !queue.isEmpty();
    }
    admitted.forEach(RoutedRequest::park);
    return isAnyQueued;
  }

  /**
   * Records that a command is being sent to the leader of a term, before it can be applied.
   *
   * @return the command with its request ID; null when it must not be sent now
   */
  synchronized @Nullable LoggedCommand send(CommandRequest request, long term) {
    boolean isAllowed =
        switch (request.state) {
          case READY, ADMITTED -> !load.isFullFor(request);
          case IN_DOUBT -> request.term == term && request.number > lastSkippedNumber;
          case QUEUED, SENT, RESENT, DECIDED -> false;
        };
    if (!isAllowed || term < appliedTerm) {
      return null;
    }
    if (request.state == CommandState.IN_DOUBT) {
      request.state = CommandState.RESENT;
    } else {
      queue.remove(request);
      request.state = CommandState.SENT;
      request.number = ++lastNumber;
      request.term = term;
      attempts.put(request.number, request);
      load.add(request);
    }
    return new LoggedCommand(
        new RequestId(member, start, request.number), request.client, request.command);
  }

  /**
   * Handles the end of the stream to a leader: its commands are resent.
   *
   * @param term the last term for which commands were sent on that stream
   */
  public void streamEnded(long term) {
    List<CommandRequest> retries = new ArrayList<>();
    synchronized (this) {
      for (CommandRequest request : attempts.values()) {
        if (request.state != CommandState.IN_DOUBT && request.term <= term) {
          request.state = CommandState.IN_DOUBT;
          retries.add(request);
        }
      }
    }
    retries.forEach(RoutedRequest::park);
  }

  /** Records that the leader has not appended a copy of a command. */
  public void refused(long number, Rejection why) {
    CommandRequest request;
    boolean isDecided = false;
    synchronized (this) {
      request = attempts.get(number);
      if (request == null || request.state == CommandState.IN_DOUBT) {
        return;
      } else if (request.state == CommandState.RESENT) {
        request.state = CommandState.IN_DOUBT;
      } else {
        isDecided = why == Rejection.NO_SPACE || why == Rejection.NO_LEASE_MEMORY;
        closeAttempt(number, isDecided ? CommandState.DECIDED : CommandState.READY);
      }
    }
    if (isDecided) {
      request.isolated(() -> request.answerNoRoom(why));
    } else {
      request.park();
    }
  }

  @Override
  public void applied(long term, List<LoggedCommand> commands, List<Outcome> outcomes) {
    termReached(term);
    for (int i = 0; i < commands.size(); i++) {
      RequestId id = commands.get(i).request();
      if (id.start() == start && id.member() == member) {
        CommandRequest request = closeAttempt(id.number(), CommandState.DECIDED);
        if (request != null) {
          if (request.isLarge()) {
            largeApplied = id.number();
          }
          Outcome outcome = outcomes.get(i);
          request.isolated(() -> request.answer(outcome));
        }
      }
    }
  }

  @Override
  public void skipped(long term) {
    synchronized (this) {
      lastSkippedNumber = lastNumber;
    }
    termReached(term);
  }

  /** Closes the attempts of earlier terms, since no entry of those terms will be applied. */
  private void termReached(long term) {
    if (term <= appliedTerm) {
      return;
    }
    List<CommandRequest> closed;
    List<CommandRequest> unknown = new ArrayList<>();
    List<CommandRequest> retries = new ArrayList<>();
    synchronized (this) {
      appliedTerm = term;
      closed = attempts.values().stream().filter(request -> request.term < term).toList();
      for (CommandRequest request : closed) {
        boolean isSkipped = request.number <= lastSkippedNumber;
        if (isSkipped) {
          unknown.add(request);
        } else if (request.state != CommandState.IN_DOUBT) { // else it is parked already
          retries.add(request);
        }
        closeAttempt(request.number, isSkipped ? CommandState.DECIDED : CommandState.READY);
      }
    }
    for (CommandRequest request : unknown) {
      request.isolated(() -> request.end(RequestFailure.UNKNOWN_OUTCOME));
    }
    retries.forEach(RoutedRequest::park);
    if (!closed.isEmpty()) {
      closed.get(0).retryAllNow();
    }
  }

  /** Ends a request that fails, and returns whether its command was or may yet be applied. */
  synchronized boolean abandon(CommandRequest request) {
    boolean mayBeApplied =
        switch (request.state) {
          case READY, QUEUED, ADMITTED -> false;
          case SENT, IN_DOUBT, RESENT, DECIDED -> true;
        };
    closeAttempt(request.number, CommandState.DECIDED);
    queue.remove(request);
    request.state = CommandState.DECIDED;
    failures++;
    return mayBeApplied;
  }

  /** Closes an attempt, and returns its request; null if it is not open. */
  private synchronized @Nullable CommandRequest closeAttempt(long number, CommandState next) {
    CommandRequest request = attempts.remove(number);
    if (request != null) {
      request.state = next;
      load.remove(request);
    }
    return request;
  }

  long largeApplied() {
    return largeApplied;
  }

  /** Returns whether a large command waits for its turn, or is sent and has not been overtaken. */
  synchronized boolean isOnItsWay(CommandRequest request) {
    return switch (request.state) {
      case QUEUED, ADMITTED -> true;
      case SENT, RESENT -> request.number > Math.max(lastSkippedNumber, largeApplied);
      case READY, IN_DOUBT, DECIDED -> false;
    };
  }

  /** Returns whether a request still waits for the outcome of this attempt. */
  public synchronized boolean isOpen(long number) {
    return attempts.containsKey(number);
  }

  /** Returns the lowest number that may be sent again. */
  public synchronized long oldest() {
    Iterator<Long> numbers = attempts.keySet().iterator();
    return numbers.hasNext() ? numbers.next() : lastNumber + 1;
  }

  /** Returns how many commands wait for the log, or for their turn. */
  public synchronized int size() {
    return attempts.size() + queue.size();
  }

  /** Returns how many commands have failed without an outcome. */
  public synchronized long failures() {
    return failures;
  }

  /** Counts attempts against the limits. */
  private static final class Load {
    private int count;
    private int weight;
    private int largeWeight;

    /** Small commands pass a large one in the queue, so their weight must not keep it there. */
    boolean isFullFor(CommandRequest request) {
      return count >= ATTEMPTS_MAX
          || (request.isLarge()
              ? largeWeight >= LARGE_WEIGHT_MAX
              : weight - largeWeight >= SMALL_WEIGHT_MAX);
    }

    void add(CommandRequest request) {
      count++;
      weight += request.weight();
      largeWeight += request.isLarge() ? request.weight() : 0;
    }

    void remove(CommandRequest request) {
      count--;
      weight -= request.weight();
      largeWeight -= request.isLarge() ? request.weight() : 0;
    }

    Load copy() {
      Load copy = new Load();
      copy.count = count;
      copy.weight = weight;
      copy.largeWeight = largeWeight;
      return copy;
    }
  }
}
