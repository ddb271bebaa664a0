package io.leasehold.server.memory;

import io.leasehold.core.key.AnswerBudget;
import io.leasehold.server.memory.ReadQueue.Shortage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats one read until it has the memory to build its answer and to send it. Between attempts,
 * the read waits in the {@link ReadQueue} without keys, a view or a thread.
 *
 * <p>A read never waits while it holds memory for building, so reads cannot deadlock. One thread at
 * a time.
 */
public final class ReadTurn {
  /** An answer may grow by this fraction while it waits, and still fit its reservation. */
  private static final int GROWTH_FRACTION = 16;

  /** Connects a turn to the call that it serves. No method may block. */
  public interface Call {
    AnswerShare share();

    long requestBytes();

    boolean isGivenUp();

    /** Ends the call for lack of memory. */
    void refuse();
  }

  private final ReadQueue queue;
  private final QueuedPool building;
  private final Call call;
  private final Consumer<ReadTurn> planAttempt;
  private final ReadBudget budget;

  /** Null until the read has lacked memory. */
  private ReadQueue.@Nullable Position position;

  /** What the running attempt lacks. */
  private @Nullable Shortage shortage;

  /** Whether the share has a reservation from a wait, which no answer has used yet. */
  private boolean isGranted;

  ReadTurn(ReadQueue queue, QueuedPool building, Call call, Consumer<ReadTurn> planAttempt) {
    this.queue = queue;
    this.building = building;
    this.call = call;
    this.planAttempt = planAttempt;
    this.budget = new ReadBudget(building);
  }

  /**
   * Runs a read, which ends its call unless a method of this turn says that it will be repeated.
   */
  public void attempt(Runnable read) {
    shortage = null;
    boolean mustWait = false;
    try {
      // Clients cancel many calls at once; those reads must not delay other clients.
      if (!call.isGivenUp()) {
        read.run();
      }
      mustWait = shortage != null;
    } finally {
      if (!mustWait) {
        abandon();
      }
    }
    if (shortage != null) {
      await(shortage);
    }
  }

  private void await(Shortage lacking) {
    budget.reset();
    if (position == null) {
      position = queue.join(this, call.requestBytes());
    }
    if (position != null) {
      position.await(lacking);
    }
  }

  /** Returns the budget for the keys of this attempt, which gives at most so many bytes. */
  public AnswerBudget budget(long bytesMax) {
    budget.limitTo(bytesMax);
    return budget;
  }

  /**
   * Has the read repeated if its budget ran out because of other reads.
   *
   * @return false if the read is too large even alone
   */
  public boolean waitIfCrowded() {
    if (budget.isCrowded()) {
      long bytes = budget.nextReservation();
      shortage = new Shortage(building, () -> budget.reserve(bytes));
    }
    return budget.isCrowded();
  }

  /** Reserves the memory to send an answer. If it returns false, the read will be repeated. */
  public boolean reserveOrWait(long messageBytes) {
    AnswerShare share = call.share();
    boolean isItsTurn = isGranted;
    isGranted = false;
    if (share.reserveUnlessFull(messageBytes, isItsTurn)) {
      return true;
    }
    share.cancelReservation();
    QueuedPool pool = share.poolFor(messageBytes);
    long grown = messageBytes + messageBytes / GROWTH_FRACTION;
    // A small answer must not wait behind large ones.
    long bytes = pool.equals(share.poolFor(grown)) ? grown : messageBytes;
    shortage = new Shortage(pool, () -> grant(bytes));
    return false;
  }

  private boolean grant(long messageBytes) {
    isGranted = call.share().reserveUnlessFull(messageBytes, true);
    return isGranted;
  }

  /** Releases all that is held for further attempts. */
  public void abandon() {
    budget.reset();
    if (isGranted) {
      isGranted = false;
      call.share().cancelReservation();
    }
    if (position != null) {
      position.leave();
      position = null;
    }
  }

  boolean isGivenUp() {
    return call.isGivenUp();
  }

  void resume() {
    planAttempt.accept(this);
  }

  void refuse() {
    abandon();
    call.refuse();
  }
}
