package io.leasehold.server.memory;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.grpc.Context;
import io.grpc.Status;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.server.memory.AnswerMemory.Kind;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds one call's part of {@link AnswerMemory} until its answers have left this member.
 *
 * <p>Bytes are first <em>reserved</em> for a message, and then <em>buffered</em> by the transport.
 * A stream that had to wait is <em>granted</em> bytes, which its next reservations use. Any thread;
 * callbacks run outside the lock.
 */
public final class AnswerShare {
  /** Has no value in calls whose answers are not limited. */
  public static final Context.Key<AnswerShare> OF_CALL = Context.key("leasehold-answer-share");

  /** A share up to this size is free and never refused: the call itself takes about as much. */
  static final int FREE_BYTES = 4 << 10;

  /** Checks after which an unused grant is released; its watcher may have been cancelled. */
  private static final int GRANT_CHECKS_MAX = 2;

  /** A waiter yields to faster streams, for a multiple of the time that its last message took. */
  private static final int YIELD_FACTOR = 64;

  private static final long YIELD_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final AnswerMemory memory;
  private final CallTransport transport;

  /* All other fields are guarded by this. */
  private Kind kind;
  private long granted;
  private long reserved;

  /** Totals over the life of the call. Their difference is buffered. */
  private long written;

  private long flushed;

  /** What the pool counts for this share. */
  private long charged;

  /** Whether the pool of small answers counts this share, whatever its size. */
  private boolean borrowsReserve;

  private QueuedPool.@Nullable Waiter waiter;
  private @Nullable Runnable resume;
  private int grantChecks;
  private long chargedSinceNanos;
  private long lastChargeNanos;
  private long progress;
  private int idleSeconds;
  private boolean isInParts;
  private Status.@Nullable Code end;
  private @Nullable Consumer<Status.Code> endListener;

  AnswerShare(AnswerMemory memory, Kind kind, CallTransport transport) {
    this.memory = memory;
    this.kind = kind;
    this.transport = transport;
  }

  /** Returns the share of the current call, whose method must be a limited one. */
  public static AnswerShare current() {
    return Objects.requireNonNull(OF_CALL.get());
  }

  /** Returns the most heap that one answer may take, even if it is the only one. */
  public long answerBytesMax() {
    return memory.answerBytesMax();
  }

  /** Declares that the call will change the state. Call before anything is reserved. */
  public synchronized void markWrite() {
    kind = Kind.WRITE;
  }

  public synchronized boolean isWrite() {
    return kind == Kind.WRITE;
  }

  /** Declares that the answer is sent in parts, whose sender limits their memory. */
  public synchronized void markInParts() {
    if (end == null) {
      isInParts = true;
      memory.active.add(this);
    }
  }

  /** Sets the reservation for a call's only answer. Returns false if there is no room. */
  public boolean reserve(long messageBytes) {
    return reserve(messageBytes, 1);
  }

  private synchronized boolean reserve(long messageBytes, int limitFactor) {
    long bytes = transport.expectedBytes(messageBytes);
    QueuedPool pool = pool(bytes);
    if (!charge(bytes, bytes <= reserved ? Long.MAX_VALUE : pool.bytesMax() * limitFactor)) {
      memory.refused(bytes, pool);
      return false;
    }
    reserved = bytes;
    return true;
  }

  /**
   * As {@link #reserve(long)}, for a read that can wait. It may exceed the pool unless other
   * answers fill it.
   *
   * @param isItsTurn false if it must yield to the reads that wait
   */
  synchronized boolean reserveUnlessFull(long messageBytes, boolean isItsTurn) {
    long bytes = transport.expectedBytes(messageBytes);
    QueuedPool pool = pool(bytes);
    boolean mustYield = bytes > FREE_BYTES && !isItsTurn && pool.hasWaiters();
    boolean fits = !mustYield && charge(bytes, pool.limitUnlessFull(bytes));
    if (!fits && (isItsTurn || !borrowReserve(bytes))) {
      return false;
    }
    reserved = bytes;
    return true;
  }

  /**
   * Lets a modest answer, such as one value, pass slow lists. Small answers keep half their pool.
   */
  private boolean borrowReserve(long bytes) {
    long lendableBytes = pool(SmallSizes.ANSWER_BYTES).bytesMax() / 2;
    if (charged > 0 || bytes >= lendableBytes / 2) {
      return false;
    }
    borrowsReserve = true;
    if (!charge(bytes, lendableBytes)) {
      borrowsReserve = false;
    }
    return borrowsReserve;
  }

  private QueuedPool pool(long shareBytes) {
    return memory.pool(kind, borrowsReserve ? SmallSizes.ANSWER_BYTES : shareBytes);
  }

  /** Releases the reservation for a call's only answer. */
  synchronized void cancelReservation() {
    reserved = 0;
    recharge();
  }

  /** Returns the pool that counts an answer of this size. */
  synchronized QueuedPool poolFor(long messageBytes) {
    return pool(transport.expectedBytes(messageBytes));
  }

  /**
   * As {@link #reserve(long)}, for the finished answer. That of a write may exceed its estimate,
   * and may then use twice the pool.
   */
  public synchronized boolean admit(long messageBytes) {
    return isInParts || reserve(messageBytes, isWrite() ? 2 : 1);
  }

  /**
   * Adds a reservation for a stream's next message.
   *
   * @param retry runs when there may be room, if this returns false; must not block
   */
  public synchronized boolean reserveNext(long messageBytes, Runnable retry) {
    long bytes = transport.expectedBytes(messageBytes);
    long ofGrant = Math.min(granted, bytes);
    long total = total() + bytes - ofGrant;
    QueuedPool pool = pool(total);
    boolean isItsTurn = total <= FREE_BYTES || granted > 0 || !pool.hasWaiters();
    if (isItsTurn && charge(total, pool.bytesMax())) {
      granted -= ofGrant;
      reserved += bytes;
      return true;
    }
    granted = 0;
    recharge();
    resume = retry;
    // A stream with unsent messages waits for its own client first.
    if (total() == 0 && waiter == null && end == null) {
      long yieldNanos = Math.min(YIELD_NANOS_MAX, YIELD_FACTOR * lastChargeNanos);
      waiter =
          pool(bytes).enqueue(next -> grant(next, bytes), memory.clock.nanoTime() + yieldNanos);
    }
    return false;
  }

  /** Releases the reservation for a stream's message that will not be sent. */
  public void cancelNext(long messageBytes) {
    synchronized (this) {
      reserved -= Math.min(reserved, transport.expectedBytes(messageBytes));
    }
    flushed(0);
  }

  /** Returns whether a refused {@link #reserveNext} still waits for its retry. */
  public synchronized boolean isWaiting() {
    return resume != null;
  }

  /** Gives a waiter its bytes. Returns false if it must wait longer. */
  private boolean grant(QueuedPool.Waiter next, long bytes) {
    Runnable retry;
    synchronized (this) {
      if (!next.equals(waiter)) {
        return true;
      }
      long total = total() + bytes;
      if (!charge(total, pool(total).bytesMax())) {
        return false;
      }
      granted += bytes;
      grantChecks = 0;
      retry = stopWaiting();
    }
    retry.run();
    return true;
  }

  @CanIgnoreReturnValue
  private Runnable stopWaiting() {
    Runnable retry = resume;
    resume = null;
    if (waiter != null) {
      waiter.leave();
      waiter = null;
    }
    return retry == null ? () -> {} : retry;
  }

  /** Records that the transport has buffered a message. */
  public synchronized void wrote(long messageBytes) {
    if (!isInParts) {
      reserved -= Math.min(reserved, transport.expectedBytes(messageBytes));
      written += transport.encodedBytes(messageBytes);
      recharge();
    }
  }

  /** Returns the position after the last buffered message. */
  public synchronized long written() {
    return written;
  }

  /** Records that the messages up to a position have left. */
  public void flushed(long position) {
    Runnable retry;
    synchronized (this) {
      if (position > flushed) {
        flushed = position;
        idleSeconds = 0;
      }
      recharge();
      if (waiter != null || total() > 0) {
        return;
      }
      retry = stopWaiting();
    }
    retry.run();
  }

  private long total() {
    return granted + reserved + written - flushed;
  }

  private void recharge() {
    charge(total(), Long.MAX_VALUE);
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean charge(long total, long limit) {
    long next = total <= FREE_BYTES || end != null ? 0 : total;
    if (next == charged) {
      return true;
    }
    QueuedPool from = pool(charged);
    QueuedPool to = pool(next);
    if (!to.resize(from == to ? charged : 0, next, limit)) {
      return false;
    }
    if (from != to) {
      from.release(charged);
    }
    if (charged == 0) {
      chargedSinceNanos = memory.clock.nanoTime();
      memory.active.add(this);
    } else if (next == 0) {
      lastChargeNanos = memory.clock.nanoTime() - chargedSinceNanos;
      memory.active.remove(this);
    }
    charged = next;
    return true;
  }

  void planCheck() {
    AnswerMemory.run(transport.loop(), this::check);
  }

  private void check() {
    boolean isOverdue;
    synchronized (this) {
      if (end != null) {
        return;
      }
      if (granted > 0 && ++grantChecks >= GRANT_CHECKS_MAX) {
        granted = 0;
        recharge();
      }
      long now = transport.progress();
      idleSeconds = now == progress && (isInParts || written > flushed) ? idleSeconds + 1 : 0;
      progress = now;
      isOverdue = charged > 0 && idleSeconds >= kind.idleSecondsMax && pool(charged).isScarce();
    }
    if (isOverdue) {
      abort();
    }
  }

  /** Returns for how long the client has received none of the buffered bytes. */
  public synchronized int idleSeconds() {
    return idleSeconds;
  }

  /** Ends the call of a client that does not read. */
  public void abort() {
    memory.aborted(idleSeconds());
    AnswerMemory.run(
        transport.loop(),
        () -> {
          end(Status.Code.UNAVAILABLE);
          transport.abort(!isWrite());
        });
  }

  /** Reports OK once the answer has left, or else why it has not. A small one counts at once. */
  public void whenDelivered(Consumer<Status.Code> listener) {
    Status.Code code;
    synchronized (this) {
      if (end == null && (isInParts || charged > SmallSizes.ANSWER_BYTES)) {
        endListener = endListener == null ? listener : endListener.andThen(listener);
        return;
      }
      code = end == null ? Status.Code.OK : end;
    }
    listener.accept(code);
  }

  /** Releases the share. Only the first end counts. */
  public void end(Status.Code code) {
    Consumer<Status.Code> listener;
    synchronized (this) {
      if (end != null) {
        return;
      }
      end = code;
      listener = endListener;
      stopWaiting();
      recharge();
      if (isInParts) {
        memory.active.remove(this);
      }
    }
    if (listener != null) {
      listener.accept(code);
    }
  }
}
