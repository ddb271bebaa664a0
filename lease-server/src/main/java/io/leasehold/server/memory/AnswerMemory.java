package io.leasehold.server.memory;

import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
import io.leasehold.raft.memory.MemoryPlan;
import io.leasehold.raft.memory.SmallSizes;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the bytes of all answers that have not left this member. Each call has an {@link
 * AnswerShare}.
 *
 * <p>Each kind of answer has one pool for large shares and one for small shares, so that slow
 * clients of one pool cannot starve the others. Any thread.
 */
public final class AnswerMemory {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerMemory.class);

  /** Lists the kinds of answer, which differ in what happens at their limit. */
  public enum Kind {
    /** Waits in the {@link ReadQueue}, is sent in parts, or is refused. */
    READ(30),
    /** Is refused before it is proposed. */
    WRITE(30),
    /** Waits. An aborted watch resumes without loss, while an idle one delays other watches. */
    WATCH(5);

    /** How long a client may receive nothing while memory is scarce. */
    final int idleSecondsMax;

    Kind(int idleSecondsMax) {
      this.idleSecondsMax = idleSecondsMax;
    }
  }

  final NanoClock clock;

  /** The shares whose progress is checked. */
  final Set<AnswerShare> active = ConcurrentHashMap.newKeySet();

  private final MemoryPlan plan;
  private final Map<Kind, QueuedPool> small = new EnumMap<>(Kind.class);
  private final Map<Kind, QueuedPool> large = new EnumMap<>(Kind.class);
  private final Counter aborted;
  private final LogThrottle aborts;
  private final LogThrottle refusals;

  /**
   * @param grants resumes waiting streams, one task at a time
   */
  public AnswerMemory(MemoryPlan plan, NanoClock clock, Executor grants, MeterRegistry registry) {
    this.plan = plan;
    this.clock = clock;
    this.aborts = new LogThrottle(clock::nanoTime);
    this.refusals = new LogThrottle(clock::nanoTime);
    for (Kind kind : Kind.values()) {
      QueuedPool ofSmall = new QueuedPool(plan.unsentReserveBytes(), grants);
      QueuedPool ofLarge = new QueuedPool(largeBytesMax(plan, kind), grants);
      small.put(kind, ofSmall);
      large.put(kind, ofLarge);
      Gauge.builder("leasehold.answers.unsent", () -> ofSmall.taken() + ofLarge.taken())
          .baseUnit("bytes")
          .tag("kind", kind.name().toLowerCase(Locale.ROOT))
          .description("Memory reserved for answers that clients have not received yet.")
          .register(registry);
    }
    this.aborted =
        Counter.builder("leasehold.answers.aborted")
            .description("Calls aborted because their clients did not read.")
            .register(registry);
  }

  private static long largeBytesMax(MemoryPlan plan, Kind kind) {
    return switch (kind) {
      case READ -> plan.unsentReadBytes();
      case WRITE -> plan.unsentWriteBytes();
      case WATCH -> plan.unsentWatchBytes();
    };
  }

  /** Returns the empty share of a new call. */
  public AnswerShare open(Kind kind, CallTransport transport) {
    return new AnswerShare(this, kind, transport);
  }

  /** Aborts idle calls whose memory is needed. Call once a second. */
  public void check() {
    small.values().forEach(QueuedPool::sample);
    large.values().forEach(QueuedPool::sample);
    active.forEach(AnswerShare::planCheck);
  }

  long answerBytesMax() {
    return plan.singleAnswerBytes();
  }

  QueuedPool pool(Kind kind, long shareBytes) {
    return Objects.requireNonNull(
        (shareBytes <= SmallSizes.ANSWER_BYTES ? small : large).get(kind));
  }

  void aborted(int idleSeconds) {
    aborted.increment();
    long others = aborts.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "aborted a call: its client has not read for {} s{}",
          idleSeconds,
          LogThrottle.suppressed(others));
    }
  }

  void refused(long bytes, QueuedPool pool) {
    long others = refusals.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "no memory for an answer of {} bytes: unsent answers use {} of {} bytes, a limit derived from the heap size (-Xmx){}",
          bytes,
          pool.taken(),
          pool.bytesMax(),
          LogThrottle.suppressed(others));
    }
  }

  static void run(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the member is stopping, which ends all calls", e);
    }
  }
}
