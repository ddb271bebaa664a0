package io.leasehold.server.memory;

import io.leasehold.core.time.NanoClock;
import io.leasehold.net.LogThrottle;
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

  /** The largest share that counts as small. */
  public static final int SMALL_BYTES = 64 << 10;

  /** The small shares of each kind get this fraction of the heap's size. */
  private static final int SMALL_HEAP_SHARE = 32;

  /** Lists the kinds of answer, which differ in what happens at their limit. */
  public enum Kind {
    /** Is refused. */
    READ(8, 30),
    /**
     * Is refused before it is proposed. Every member builds these answers, so the pool is smaller.
     */
    WRITE(16, 30),
    /** Waits. An aborted watch resumes without loss, while an idle one delays other watches. */
    WATCH(8, 5);

    private final int heapShare;

    /** How long a client may receive nothing while memory is scarce. */
    final int idleSecondsMax;

    Kind(int heapShare, int idleSecondsMax) {
      this.heapShare = heapShare;
      this.idleSecondsMax = idleSecondsMax;
    }
  }

  final NanoClock clock;

  /** The shares whose progress is checked. */
  final Set<AnswerShare> active = ConcurrentHashMap.newKeySet();

  private final long heapBytes;
  private final Map<Kind, BytePool> small = new EnumMap<>(Kind.class);
  private final Map<Kind, BytePool> large = new EnumMap<>(Kind.class);
  private final Counter aborted;
  private final LogThrottle aborts;
  private final LogThrottle refusals;

  /**
   * @param grants resumes waiting streams, one task at a time
   */
  public AnswerMemory(long heapBytes, NanoClock clock, Executor grants, MeterRegistry registry) {
    this.heapBytes = heapBytes;
    this.clock = clock;
    this.aborts = new LogThrottle(clock::nanoTime);
    this.refusals = new LogThrottle(clock::nanoTime);
    for (Kind kind : Kind.values()) {
      BytePool ofSmall = new BytePool(heapBytes / SMALL_HEAP_SHARE, task -> run(grants, task));
      BytePool ofLarge = new BytePool(heapBytes / kind.heapShare, task -> run(grants, task));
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

  /** Returns the empty share of a new call. */
  public AnswerShare open(Kind kind, CallTransport transport) {
    return new AnswerShare(this, kind, transport);
  }

  /** Aborts idle calls whose memory is needed. Call once a second. */
  public void check() {
    small.values().forEach(BytePool::sample);
    large.values().forEach(BytePool::sample);
    active.forEach(AnswerShare::planCheck);
  }

  long answerBytesMax() {
    return heapBytes / 4;
  }

  BytePool pool(Kind kind, long shareBytes) {
    return Objects.requireNonNull((shareBytes <= SMALL_BYTES ? small : large).get(kind));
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

  void refused(long bytes, BytePool pool) {
    long others = refusals.next();
    if (others != LogThrottle.SILENT) {
      LOG.warn(
          "no memory for an answer of {} bytes: unsent answers use {} of {} bytes, a limit derived from the heap size (-Xmx){}",
          bytes,
          pool.taken(),
          pool.bytesMax,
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
