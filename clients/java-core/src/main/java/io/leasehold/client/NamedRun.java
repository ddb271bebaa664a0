package io.leasehold.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Operation.Read;
import io.leasehold.client.RunList.Line;
import io.leasehold.client.ScheduledNames.Origin;
import io.leasehold.client.internal.CallFutures;
import io.leasehold.client.internal.EnclosingTransactions;
import io.leasehold.client.internal.Scheduler;
import io.leasehold.client.internal.cluster.ClientIdentity;
import io.leasehold.client.internal.lock.ConfirmedWrites;
import io.leasehold.client.internal.lock.GuardedWork;
import io.leasehold.client.internal.lock.HeldKey;
import io.leasehold.client.internal.lock.WorkScope;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and records one run for {@link Hold#once}, so that other hosts skip it. Not thread-safe.
 */
public final class NamedRun {
  private static final Logger LOG = LoggerFactory.getLogger(NamedRun.class);
  private static final Duration RETRY = Duration.ofMillis(250);
  private static final Pattern NAME = Pattern.compile("\\P{Cntrl}{1,200}");

  /** The longest TTL that the cluster grants. */
  private static final long KEEP_SECONDS_MAX = 9_000_000_000L;

  private final HeldKey held;
  private final Bytes key;
  private final Bytes ownKey;
  private final String name;
  private final Optional<Origin> origin;

  /** Null to keep the record for ever, or by its schedule. */
  private final @Nullable Duration keep;

  private final Optional<RecordedRun> earlier;

  /** Holds what the cluster has under the list's key and the run's own key. */
  private record Stored(Optional<KeyEntry> list, Optional<KeyEntry> own, RunList runs) {
    Optional<RecordedRun> find(String name, Optional<Origin> origin) {
      // Deleting the list forgets the runs from before.
      return runs.find(name, origin)
          .or(
              () ->
                  own.filter(
                          entry ->
                              entry.leaseId() != 0
                                  || list.filter(all -> all.createRevision() <= entry.modRevision())
                                      .isPresent())
                      .map(entry -> Line.parse(entry.value().text()).run()));
    }
  }

  private NamedRun(HeldKey held, String name, @Nullable Duration keep) {
    if (keep != null
        && (keep.isNegative() || keep.isZero() || keep.toSeconds() >= KEEP_SECONDS_MAX)) {
      throw new IllegalArgumentException(
          "the time to keep a run must be more than 0 and less than %s seconds: %s"
              .formatted(KEEP_SECONDS_MAX, keep));
    }
    this.keep = keep;
    this.origin = keep == null ? ScheduledNames.originOf(name) : Optional.empty();
    this.held = held;
    this.key = held.exclusiveName().plus(ConfirmedWrites.RUNS_SUFFIX);
    this.name = checkName(name);
    this.ownKey = ownKeyOf(name);
    if (held.guardsDatabase()) {
      EnclosingTransactions.requireNoneForRun(name);
    }
    this.earlier = writeUnlessRecorded(this::trialWrites);
  }

  /** Implements {@link Hold#once}. */
  static Optional<RecordedRun> perform(
      Hold hold, String name, @Nullable Duration keep, HeldTask<Exception> job) throws Exception {
    HeldKey held = hold.held();
    if (!held.runs().addIfAbsent(name)) {
      throw new IllegalStateException("run " + name + " is already in progress on this hold");
    }
    // The record counts as work too, so that a closing client waits for it.
    CompletableFuture<Void> ended = new CompletableFuture<>();
    held.addWork(ended, Thread.currentThread()::equals);
    NamedRun run = null;
    try {
      run = new NamedRun(held, name, keep);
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

  private RecordedRun ownRecord() {
    ClientIdentity identity = held.context().identity();
    return new RecordedRun(
        name,
        identity.wallClock().now().truncatedTo(ChronoUnit.SECONDS),
        identity.describeProcess());
  }

  private void store(RecordedRun own) {
    if (!addDespiteRefusals(own).orElse(own).equals(own)) {
      throw lost();
    }
  }

  private Optional<RecordedRun> addDespiteRefusals(RecordedRun own) {
    Scheduler scheduler = held.context().scheduler();
    long endNanos = scheduler.clock().nanoTime() + held.lease().ttl().toNanos();
    while (true) {
      try {
        return writeUnlessRecorded(stored -> recordWrites(stored, own));
      } catch (RefusedException e) {
        if (!held.mayWrite() || scheduler.clock().nanoTime() - endNanos >= 0) {
          throw new RefusedException(
              e.code(), "run " + name + " has succeeded, but may run again: " + e.getMessage(), e);
        }
        boolean unused = CallFutures.await(scheduler.within(RETRY.toNanos(), held.released()));
      }
    }
  }

  private Bytes ownKeyOf(String run) {
    return key.plus(Bytes.of("/" + run));
  }

  /** Returns writes that record nothing, but prove that the run can be recorded. */
  private List<Operation> trialWrites(Stored stored) {
    if (origin.filter(stored.runs::mayHavePruned).isPresent()) {
      throw new RefusedException(
          "FAILED_PRECONDITION",
          "run %s is older than the %s runs that its job remembers, so it may be done already"
              .formatted(name, RunList.RUNS_MAX),
          null);
    }
    Operation delete = new Delete(KeyRange.of(ownKey));
    return keep == null
        ? List.of(new Put(key, Bytes.of(stored.runs.text()), 0), delete)
        : List.of(delete);
  }

  private List<Operation> recordWrites(Stored stored, RecordedRun own) {
    // A closed client grants no lease. Keeping the record for ever is safe.
    if (keep != null && !held.context().isClosed()) {
      return List.of(
          new Put(
              ownKey,
              Bytes.of(Line.of(own).text()),
              held.context().leasing().leases().grantFromReserve(keep).id()));
    }
    Line line =
        origin
            .filter(from -> !from.isBackfill())
            .map(from -> stored.runs.lineOf(own, from))
            .orElseGet(() -> Line.of(own, "kept"));
    Map<Bytes, String> values = new TreeMap<>();
    stored.runs.toArchive().forEach(old -> values.put(ownKeyOf(old.run().name()), old.text()));
    values.put(key, stored.runs.with(line).text());
    if (line.scheduled() == null) {
      values.put(ownKey, line.text());
    }
    return values.entrySet().stream()
        .<Operation>map(value -> new Put(value.getKey(), Bytes.of(value.getValue()), 0))
        .toList();
  }

  private Stored read() {
    TxnResult read =
        held.context()
            .leasing()
            .holderKeys()
            .commit(
                Txn.when()
                    .then(Read.of(KeyRange.of(key)), Read.of(KeyRange.of(ownKey)))
                    .repeatable());
    Optional<KeyEntry> list = read.found(0).entries().stream().findFirst();
    return new Stored(
        list,
        read.found(1).entries().stream().findFirst(),
        RunList.parse(list.map(entry -> entry.value().text()).orElse("")));
  }

  private Optional<RecordedRun> writeUnlessRecorded(Function<Stored, List<Operation>> writes) {
    for (boolean isLost = false; ; ) {
      try {
        Stored stored = read();
        Optional<RecordedRun> found = stored.find(name, origin);
        if (found.isPresent()) {
          return found;
        } else if (isLost) {
          throw lost();
        }
        ConfirmedWrites.Result result =
            held.writes().write(Map.of(key, stored.list, ownKey, stored.own), writes.apply(stored));
        if (result == ConfirmedWrites.Result.WRITTEN) {
          return Optional.empty();
        }
        isLost = result == ConfirmedWrites.Result.LOCK_LOST;
      } catch (RefusedException e) {
        throw new RefusedException(
            e.code(), "cannot keep the record under the prefix " + key + ": " + e.getMessage(), e);
      } catch (UnavailableException | OutcomeUnknownException e) {
        if (!held.mayWrite()) {
          throw held.notSafe("the run may not be on record");
        }
      }
    }
  }

  private LeaseLostException lost() {
    return new LeaseLostException(
        "the lock was lost, so run " + name + " is not recorded: " + held.key(),
        LossReason.REVOKED);
  }
}
