package io.leasehold.server.memory;

import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.raft.memory.BytePool;
import io.leasehold.raft.memory.MemoryPlan;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets reads wait for memory in the order of their arrival, within a limit on time and on the size
 * of their requests. Any thread may call; all waiting is confined to the scheduler's thread.
 */
public final class ReadQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ReadQueue.class);

  /** Counts from the first time that a read lacks memory. */
  static final long WAIT_SECONDS_MAX = 10;

  /** How often a waiting read checks whether its client has cancelled it. */
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Estimates the heap of a waiting call beside its request. */
  static final long CALL_BYTES = 2 << 10;

  /**
   * Names the memory that a read lacks.
   *
   * @param reserve tries to reserve it from the pool
   */
  record Shortage(QueuedPool pool, BooleanSupplier reserve) {}

  private final QueuedPool building;
  private final BytePool requests;
  private final AtomicInteger waiting = new AtomicInteger();
  private final NanoClock clock;
  private final ScheduledExecutorService scheduler;
  private final LogThrottle refusals;

  /**
   * @param scheduler has one thread, which also runs the grants of {@link AnswerMemory}
   */
  public ReadQueue(
      MemoryPlan plan,
      NanoClock clock,
      ScheduledExecutorService scheduler,
      MeterRegistry registry) {
    this.building = new QueuedPool(plan.readBuildBytes(), scheduler);
    this.requests = new BytePool(plan.waitingReadBytes());
    this.clock = clock;
    this.scheduler = scheduler;
    this.refusals = new LogThrottle(clock::nanoTime);
    Gauge.builder("leasehold.reads.waiting", waiting::get)
        .description("Reads that wait for memory for their answers.")
        .register(registry);
  }

  /**
   * Starts the first attempt of a read, which does not wait.
   *
   * @param planAttempt has a reading thread call {@link ReadTurn#attempt}, or else calls {@link
   *     ReadTurn#abandon}; must not block
   */
  public void start(ReadTurn.Call call, Consumer<ReadTurn> planAttempt) {
    planAttempt.accept(new ReadTurn(this, building, call, planAttempt));
  }

  /** Returns the position of a read that lacks memory for the first time; null if it is refused. */
  @Nullable Position join(ReadTurn turn, long requestBytes) {
    long bytes = CALL_BYTES + requestBytes;
    if (!requests.tryTake(bytes)) {
      refuse(turn, "too many reads wait for memory");
      return null;
    }
    waiting.incrementAndGet();
    return new Position(turn, bytes);
  }

  private void refuse(ReadTurn turn, String why) {
    long others = refusals.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "refused a read: {}; check for slow clients and a busy CPU, or raise the heap size (-Xmx){}",
          why,
          LogThrottle.suppressed(others));
    }
    turn.refuse();
  }

  /** Keeps a read's rank and deadline through all its attempts. */
  final class Position {
    private final ReadTurn turn;
    private final long bytes;
    private final long deadlineNanos =
        clock.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS_MAX);

    private Position(ReadTurn turn, long bytes) {
      this.turn = turn;
      this.bytes = bytes;
    }

    /** Resumes the read once it has the memory, or refuses it at its deadline. */
    void await(Shortage shortage) {
      AnswerMemory.run(scheduler, () -> new Wait(this, shortage).begin());
    }

    void leave() {
      requests.release(bytes);
      waiting.decrementAndGet();
    }
  }

  /** Waits between two attempts. */
  private final class Wait {
    private final Position position;
    private final Shortage shortage;
    private @Nullable Future<?> timeout;

    Wait(Position position, Shortage shortage) {
      this.position = position;
      this.shortage = shortage;
    }

    void begin() {
      check(shortage.pool().enqueue(this::grant, position.deadlineNanos));
    }

    private void check(QueuedPool.Waiter waiter) {
      long leftNanos = position.deadlineNanos - clock.nanoTime();
      if (leftNanos <= 0 || position.turn.isGivenUp()) {
        waiter.leave();
        timeOut();
      } else {
        timeout =
            scheduler.schedule(
                () -> check(waiter), Math.min(leftNanos, CHECK_NANOS), TimeUnit.NANOSECONDS);
      }
    }

    private boolean grant(QueuedPool.Waiter waiter) {
      if (!position.turn.isGivenUp() && !shortage.reserve().getAsBoolean()) {
        return false;
      }
      waiter.leave();
      if (timeout != null) {
        timeout.cancel(false);
      }
      position.turn.resume();
      return true;
    }

    private void timeOut() {
      if (position.turn.isGivenUp()) {
        position.turn.abandon();
      } else {
        refuse(position.turn, "it has waited " + WAIT_SECONDS_MAX + " s for memory");
      }
    }
  }
}
