package io.leasehold.raft.propose;

import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.Outcome;
import io.leasehold.core.log.CommandLog;
import io.leasehold.core.log.ProposalResult;
import io.leasehold.core.log.ProposalResult.Rejection;
import io.leasehold.raft.codec.EntryCodec;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.MemoryPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches the commands of concurrent proposers into shared log entries, so that each command does
 * not need its own disk flush.
 *
 * <p>There is no timer: an idle batcher appends at once, and commands that arrive while entries are
 * in flight queue for the next entry. A proposer drains the queue unless another thread is draining
 * it. No thread waits, and no lock is held while calling out. Commands proposed by one thread for
 * one term keep their order.
 */
public final class ProposalBatcher implements CommandLog, AutoCloseable {
  /**
   * The maximum number of commands in one entry, weighted by {@link CommandSize}. Larger values
   * showed no measured gain.
   */
  static final int ENTRY_WEIGHT_MAX = 64;

  /**
   * Bytes of one entry, by estimate, unless a single command is larger. JRaft takes entries of any
   * length: its bounds on a message (512 KiB) and on a flush (256 KiB) are checked before the next
   * entry is added, and the longest request is far below what the links between members carry.
   */
  static final int ENTRY_BYTES_MAX = 64 * 1024;

  /** The maximum number of in-flight entries; more would only queue for the disk. */
  static final int IN_FLIGHT_MAX = 64;

  /**
   * The limit on estimated in-flight bytes, which keeps latency flat when entries are large. It is
   * lower on a small heap, because each entry is copied for every follower, and once more to be
   * applied.
   */
  static final long IN_FLIGHT_BYTES_MAX = MemoryPlan.CURRENT.proposedBytes();

  /**
   * The number of in-flight entries at which batching begins. Two overlap replication with disk
   * writes; more would make batches small.
   */
  static final int GATHER_FROM = 2;

  /**
   * The maximum number of queued commands, each holding a client's request. Further proposals are
   * rejected.
   */
  static final int QUEUE_MAX = 65_536;

  /**
   * Entries that one call appends before it leaves the rest to the next completion, so that no
   * proposer's thread is occupied indefinitely.
   */
  static final int ENTRIES_PER_DRAIN_MAX = 64;

  private static final Logger LOG = LoggerFactory.getLogger(ProposalBatcher.class);

  private record Proposal(LoggedCommand command, CommandSize size, long term, Callback callback) {}

  private final EntryLog log;
  private final LongSupplier timeMillis;
  private final ConcurrentLinkedQueue<Proposal> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger queued = new AtomicInteger();
  private final ProposalQueueMemory queuedBytes =
      new ProposalQueueMemory(MemoryPlan.CURRENT.proposalQueueBytes());
  private final AtomicInteger drainRequests = new AtomicInteger();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final BytePool inFlightBytes = new BytePool(IN_FLIGHT_BYTES_MAX);
  private final AtomicLong appended = new AtomicLong();
  private final AtomicInteger holds = new AtomicInteger();
  private volatile boolean closed;

  /** Creates a batcher whose entries have no timestamp. */
  public ProposalBatcher(EntryLog log) {
    this(log, () -> 0);
  }

  /**
   * @param timeMillis gives the time of day, in milliseconds since 1970, for human-readable records
   */
  public ProposalBatcher(EntryLog log, LongSupplier timeMillis) {
    this.log = log;
    this.timeMillis = timeMillis;
  }

  @Override
  public void propose(Command command, long term, Callback callback) {
    propose(LoggedCommand.of(command), term, callback);
  }

  @Override
  public void propose(LoggedCommand command, long term, Callback callback) {
    if (closed) {
      answer(callback, new ProposalResult.Rejected(Rejection.STOPPING));
      return;
    }
    CommandSize size = CommandSize.of(command);
    if (queued.incrementAndGet() > QUEUE_MAX || !queuedBytes.tryTake(command.command(), size)) {
      queued.decrementAndGet();
      answer(callback, new ProposalResult.Rejected(Rejection.OVERLOADED));
      return;
    }
    queue.add(new Proposal(command, size, term, callback));
    drain();
  }

  /** Appends nothing until a stage completes, so that a successor can catch up. Proposals queue. */
  public void holdUntil(CompletionStage<?> end) {
    holds.incrementAndGet();
    var unused =
        end.whenComplete(
            (result, failure) -> {
              holds.decrementAndGet();
              drain();
            });
  }

  /** Rejects queued proposals and all later ones. */
  @Override
  public void close() {
    closed = true;
    drain();
  }

  /** Returns how many commands wait for an entry. */
  public int queued() {
    return queued.get();
  }

  /** Returns how many entries are in flight. */
  public int inFlight() {
    return inFlight.get();
  }

  /** Returns how many entries were handed to the log so far, regardless of outcome. */
  public long appended() {
    return appended.get();
  }

  /**
   * Appends as much as the limits allow. If another thread is draining, it checks again before
   * returning.
   */
  private void drain() {
    if (drainRequests.getAndIncrement() != 0) {
      return;
    }
    int budget = ENTRIES_PER_DRAIN_MAX;
    int seen = 1;
    do {
      budget = appendWithinLimits(budget);
      if (budget == 0) {
        drainRequests.set(0);
        // In-flight entries drain again when they complete. If all have completed by now, their
        // drain requests may be among those just dropped.
        if (inFlight.get() > 0 || queue.isEmpty() || drainRequests.getAndIncrement() != 0) {
          return;
        }
        budget = ENTRIES_PER_DRAIN_MAX;
        seen = 1;
      } else {
        seen = drainRequests.addAndGet(-seen);
      }
    } while (seen != 0);
  }

  /** Appends up to {@code budget} entries; returns what is left of the budget. */
  private int appendWithinLimits(int budget) {
    for (int left = budget; left > 0; left--) {
      if (closed) {
        refuseAll();
        return left;
      }
      Proposal first = queue.peek();
      if (first == null || !mayAppend()) {
        return left;
      }
      appendEntry(first.term());
    }
    return 0;
  }

  private boolean mayAppend() {
    int inProgress = inFlight.get();
    if (holds.get() > 0 || inProgress >= IN_FLIGHT_MAX || inFlightBytes.isFull()) {
      return false;
    }
    return inProgress < GATHER_FROM
        || queued.get() >= ENTRY_WEIGHT_MAX
        || queuedBytes.taken() >= ENTRY_BYTES_MAX;
  }

  private void appendEntry(long term) {
    List<LoggedCommand> commands = new ArrayList<>();
    List<Callback> callbacks = new ArrayList<>();
    int weight = 0;
    int bytes = 0;
    for (Proposal next = queue.peek(); next != null && next.term() == term; next = queue.peek()) {
      CommandSize size = next.size();
      if (!commands.isEmpty()
          && (weight + size.weight() > ENTRY_WEIGHT_MAX
              || bytes + size.bytes() > ENTRY_BYTES_MAX)) {
        break;
      }
      queue.remove();
      leftQueue(next);
      commands.add(next.command());
      callbacks.add(next.callback());
      weight += size.weight();
      bytes += size.bytes();
    }
    appended.incrementAndGet();
    inFlight.incrementAndGet();
    inFlightBytes.take(bytes);
    Entry entry = new Entry(callbacks, bytes);
    try {
      log.append(EntryCodec.encode(timeMillis.getAsLong(), commands), term, entry);
    } catch (RuntimeException e) {
      entry.unknown("append failed: " + e);
    }
  }

  private void refuseAll() {
    for (Proposal next = queue.poll(); next != null; next = queue.poll()) {
      leftQueue(next);
      answer(next.callback(), new ProposalResult.Rejected(Rejection.STOPPING));
    }
  }

  private void leftQueue(Proposal proposal) {
    queued.decrementAndGet();
    queuedBytes.release(proposal.command().command(), proposal.size());
  }

  /** An exception is a bug in that callback and must not prevent the other responses. */
  private static void answer(Callback callback, ProposalResult result) {
    try {
      callback.complete(result);
    } catch (RuntimeException e) {
      LOG.error("a proposer's callback failed on {}", result, e);
    }
  }

  /**
   * Delivers an entry's result to the proposers of its commands, exactly once. It does not keep the
   * commands, since the log already holds a copy of their values.
   */
  private final class Entry implements EntryLog.Callback {
    private final int bytes;
    private @Nullable List<Callback> callbacks;

    private Entry(List<Callback> callbacks, int bytes) {
      this.callbacks = callbacks;
      this.bytes = bytes;
    }

    @Override
    public void applied(long index, List<Outcome> outcomes) {
      List<Callback> answered = take();
      if (answered == null) {
        return;
      }
      boolean complete = outcomes.size() == answered.size();
      for (int i = 0; i < answered.size(); i++) {
        answer(
            answered.get(i),
            complete
                ? new ProposalResult.Applied(index, outcomes.get(i))
                : new ProposalResult.Unknown("the log returned a different number of results"));
      }
      drain();
      if (!complete) {
        throw new IllegalStateException(
            "entry " + index + ": " + outcomes.size() + " outcomes for " + answered.size());
      }
    }

    @Override
    public void rejected(Rejection reason) {
      answerAll(new ProposalResult.Rejected(reason));
    }

    @Override
    public void unknown(String why) {
      answerAll(new ProposalResult.Unknown(why));
    }

    private void answerAll(ProposalResult result) {
      List<Callback> answered = take();
      if (answered == null) {
        return;
      }
      answered.forEach(callback -> answer(callback, result));
      drain();
    }

    private synchronized @Nullable List<Callback> take() {
      List<Callback> taken = callbacks;
      if (taken != null) {
        callbacks = null;
        inFlight.decrementAndGet();
        inFlightBytes.release(bytes);
      }
      return taken;
    }
  }
}
