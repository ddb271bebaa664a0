package io.leasehold.server.keys;

import io.leasehold.core.command.Command;
import io.leasehold.core.key.AnswerEstimate;
import io.leasehold.core.key.KeyView;
import io.leasehold.core.key.RangeSizeCache;
import io.leasehold.core.key.Transaction;
import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.memory.SmallSizes;
import io.leasehold.raft.propose.CommandSize;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.call.KeyAnswer;
import io.leasehold.server.memory.PendingRequestMemory;
import io.leasehold.server.memory.PendingRequestMemory.Priority;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Holds a write back until memory for its answer is reserved, or rejects it without effect. Any
 * thread; nothing blocks.
 */
final class WriteAdmission {
  /** Long enough for a burst of writes to be applied, and below the usual timeouts of clients. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private static final long CALL_BYTES = 512;

  private final KeyReads reads;
  private final NanoClock clock;
  private final RangeSizeCache rangeSizes;
  private final Consumer<String> warnings;
  private final PendingRequestMemory memory;

  WriteAdmission(
      KeyReads reads, PendingRequestMemory memory, NanoClock clock, Consumer<String> warnings) {
    this.reads = reads;
    this.memory = memory;
    this.clock = clock;
    this.rangeSizes = new RangeSizeCache(clock);
    this.warnings = warnings;
  }

  /**
   * Runs {@code propose}, or ends the call.
   *
   * @param isSmall whether the transaction reads only single keys
   */
  void admit(Transaction txn, boolean isSmall, KeyAnswer<?> answer, Runnable propose) {
    Write write = new Write(txn, answer, propose);
    if (!write.hold()) {
      write.failForMemory();
    } else {
      reads.read(isSmall, write::estimate, write::fail);
    }
  }

  private final class Write {
    private final Transaction txn;
    private final KeyAnswer<?> answer;
    private final Runnable propose;
    private final long requestBytes;
    private final AtomicBoolean isHeld = new AtomicBoolean();

    Write(Transaction txn, KeyAnswer<?> answer, Runnable propose) {
      this.txn = txn;
      this.answer = answer;
      this.propose = propose;
      this.requestBytes = CommandSize.of(new Command.Transact(txn)).bytes();
    }

    /** Counts the request until the router does. Returns false if there is no room for it. */
    boolean hold() {
      Priority priority =
          requestBytes < SmallSizes.COMMAND_BYTES
              ? Priority.SMALL_HELD_WRITE
              : Priority.LARGE_WRITE;
      isHeld.set(memory.tryTake(CALL_BYTES + requestBytes, priority));
      return isHeld.get();
    }

    void estimate(KeyView view) {
      if (answer.isGivenUp()) {
        fail(EtcdError.TIMED_OUT);
        return;
      }
      long bytesMax = answer.share().answerBytesMax();
      long bytes = AnswerEstimate.of(view, txn, bytesMax, rangeSizes);
      if (bytes > bytesMax) {
        release();
        warnings.accept("its answer needs more than a quarter of the heap; split it");
        answer.refuse(EtcdError.REQUEST_TOO_LARGE);
      } else {
        reserve(bytes, clock.nanoTime() + WAIT_NANOS_MAX);
      }
    }

    private void reserve(long bytes, long deadlineNanos) {
      CompletableFuture<Boolean> granted = new CompletableFuture<>();
      if (answer.share().reserveNext(bytes, () -> granted.complete(true))) {
        release();
        propose.run();
        return;
      }
      var unused =
          granted
              .completeOnTimeout(false, deadlineNanos - clock.nanoTime(), TimeUnit.NANOSECONDS)
              .thenAccept(
                  isGranted -> {
                    // After a pause of this member, the client's cancellation may still be unread.
                    if (isGranted && clock.nanoTime() - deadlineNanos < 0) {
                      reserve(bytes, deadlineNanos);
                    } else {
                      failForMemory();
                    }
                  });
    }

    void failForMemory() {
      warnings.accept(
          "other writes use the memory for answers, which follows the heap size (-Xmx)");
      fail(EtcdError.TOO_MANY_REQUESTS);
    }

    void fail(EtcdError why) {
      release();
      answer.fail(why);
    }

    private void release() {
      if (isHeld.getAndSet(false)) {
        memory.release(CALL_BYTES + requestBytes);
      }
    }
  }
}
