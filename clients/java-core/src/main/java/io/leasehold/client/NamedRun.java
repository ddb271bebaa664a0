package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.cluster.ClientContext;
import io.leasehold.client.internal.lock.ConfirmedWrites;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.WorkScope;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and records one run of a job under its lock, so that other hosts skip it. Prefer {@link
 * Hold#once}, which checks, runs the job and records it in one call. The cluster keeps the last 64
 * runs of a lock. Not thread-safe.
 */
public final class NamedRun {
  private static final Logger LOG = LoggerFactory.getLogger(NamedRun.class);
  private static final int RUNS_MAX = 64;
  private static final Duration RETRY = Duration.ofMillis(250);
  private static final Pattern NAME = Pattern.compile("\\P{Cntrl}{1,200}");

  private final HeldKey held;
  private final Bytes key;
  private final String name;
  private final Optional<RecordedRun> earlier;

  NamedRun(HeldKey held, String name) {
    this.held = held;
    this.key = held.exclusiveName().plus(ConfirmedWrites.RUNS_SUFFIX);
    this.name = checkName(name);
    if (held.guardsDatabase()) {
      EnclosingTransactions.requireNoneForRun(name);
    }
    // Writing the record unchanged proves that the run can be recorded.
    this.earlier = addUnlessRecorded(List.of());
  }

  /** Implements {@link Hold#once}. */
  static Optional<RecordedRun> perform(Hold hold, String name, HeldTask<Exception> job)
      throws Exception {
    HeldKey held = hold.held();
    if (!held.runs().addIfAbsent(name)) {
      throw new IllegalStateException("run " + name + " is already in progress on this hold");
    }
    // The record counts as work too, so that a closing client waits for it.
    CompletableFuture<Void> ended = new CompletableFuture<>();
    held.addWork(ended, Thread.currentThread()::equals);
    NamedRun run = null;
    try {
      run = new NamedRun(held, name);
      if (run.earlier.isEmpty()) {
        run.runAndRecord(hold, job);
      }
      return run.earlier;
    } finally {
      if (run == null || run.earlier.isPresent()) {
        // A loop that has skipped a stopped run must not go on for ever.
        WorkScope.interruptAgain(null);
      }
      held.runs().remove(name);
      ended.complete(null);
      held.lease().awaitRevoke();
    }
  }

  private void runAndRecord(Hold hold, HeldTask<Exception> job) throws Exception {
    try {
      hold.guard(
          GuardedWork.Kind.RUN,
          own -> {
            job.run(own);
            return true;
          });
      WorkScope.runShielded(this::recordDespiteInterrupts);
    } catch (Exception | Error e) {
      LOG.warn("run {} of lock {} is not recorded: {}", name, held.exclusiveName(), e.toString());
      throw e;
    }
  }

  private void recordDespiteInterrupts() {
    RecordedRun own = ownRecord();
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          store(own);
          return;
        } catch (CallInterruptedException e) {
          wasInterrupted |= Thread.interrupted();
        }
      }
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Returns a run name for the minute, hour or day that contains the given time. A day is named by
   * its local date. Read the time before you wait for the lock. If a delay could push the job past
   * midnight, use {@link RunSchedule}.
   */
  public static String nameOf(ChronoUnit period, ZonedDateTime time) {
    return switch (period) {
      case MINUTES, HOURS ->
          time.withZoneSameInstant(ZoneOffset.UTC).truncatedTo(period).toString();
      case DAYS -> time.toLocalDate().toString();
      default ->
          throw new IllegalArgumentException(
              "the period must be a minute, an hour or a day: " + period);
    };
  }

  /**
   * Validates a run name and returns it.
   *
   * @throws IllegalArgumentException if the name is empty, is longer than 200 characters, or
   *     contains a control character
   */
  @CanIgnoreReturnValue
  public static String checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "the name of a run needs 1 to 200 characters, and no control character");
    }
    return name;
  }

  /** Returns the record of this run if it was done already. Skip the work then. */
  public Optional<RecordedRun> earlier() {
    return earlier;
  }

  /**
   * Records that the job has succeeded. During an outage, the client retries for as long as the
   * lock is held. If the cluster rejects the write, the client retries for one TTL.
   *
   * @throws LeaseLostException if the lock was lost first; another host may run the job again
   * @throws RefusedException if the cluster keeps rejecting the write; another host may run the job
   *     again
   */
  public void record() {
    if (earlier.isEmpty()) {
      store(ownRecord());
    }
  }

  private RecordedRun ownRecord() {
    ClientContext core = held.core();
    return new RecordedRun(
        name, core.wallClock().now().truncatedTo(ChronoUnit.SECONDS), core.describeProcess());
  }

  private void store(RecordedRun own) {
    if (!addDespiteRefusals(name + "\t" + own.time() + "\t" + own.by()).orElse(own).equals(own)) {
      throw lost();
    }
  }

  private Optional<RecordedRun> addDespiteRefusals(String line) {
    ClientContext core = held.core();
    long endNanos = core.clock().nanoTime() + core.kept().ttl(held.lease().kept()).toNanos();
    while (true) {
      try {
        return addUnlessRecorded(List.of(line));
      } catch (RefusedException e) {
        if (!held.mayWrite() || core.clock().nanoTime() - endNanos >= 0) {
          throw new RefusedException(
              e.code(), "run " + name + " has succeeded, but may run again: " + e.getMessage(), e);
        }
        boolean unused = CallFutures.await(core.within(RETRY.toNanos(), held.released()));
      }
    }
  }

  private Optional<RecordedRun> addUnlessRecorded(List<String> lines) {
    KeyValue keys = held.core().holderKeys();
    for (boolean isLost = false; ; ) {
      try {
        Optional<KeyEntry> stored = keys.get(key);
        List<String> runs = stored.stream().flatMap(entry -> entry.value().text().lines()).toList();
        Optional<RecordedRun> found =
            runs.stream().map(this::parse).filter(run -> run.name().equals(name)).findFirst();
        if (found.isPresent()) {
          return found;
        } else if (isLost) {
          throw lost();
        }
        String value =
            Stream.concat(lines.stream(), runs.stream())
                .limit(RUNS_MAX)
                .collect(Collectors.joining("\n"));
        ConfirmedWrites.Result result = held.writes().replace(key, stored, Bytes.of(value));
        if (result == ConfirmedWrites.Result.WRITTEN) {
          return Optional.empty();
        }
        isLost = result == ConfirmedWrites.Result.LOCK_LOST;
      } catch (RefusedException e) {
        throw new RefusedException(
            e.code(), "cannot keep the record " + key + ": " + e.getMessage(), e);
      } catch (UnavailableException | OutcomeUnknownException e) {
        if (!held.mayWrite()) {
          throw held.notSafe("the run may not be on record");
        }
      }
    }
  }

  private RecordedRun parse(String line) {
    String[] fields = line.split("\t", -1);
    try {
      return new RecordedRun(fields[0], Instant.parse(fields[1]), fields[2]);
    } catch (IndexOutOfBoundsException | DateTimeParseException e) {
      throw new RefusedException("FAILED_PRECONDITION", "its value is no list of runs", e);
    }
  }

  private LeaseLostException lost() {
    return new LeaseLostException(
        "the lock was lost, so run " + name + " is not recorded: " + held.key(),
        LossReason.REVOKED);
  }
}
