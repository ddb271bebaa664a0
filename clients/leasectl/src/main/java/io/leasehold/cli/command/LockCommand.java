package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.KVGrpc;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.cli.flag.Durations;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.lock.GuardedCommand;
import io.leasehold.cli.lock.GuardedCommand.Ending;
import io.leasehold.cli.lock.Signals;
import io.leasehold.cli.lock.Signals.Signal;
import io.leasehold.cli.output.InsightPrinter;
import io.leasehold.client.HandOverRequest;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.RecordedRun;
import io.leasehold.client.Session;
import io.leasehold.core.text.Words;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code lock}, which holds a lock or a semaphore's permit while a command runs or until
 * this process is signalled to exit.
 */
final class LockCommand {
  private static final Duration CHECK = Duration.ofMillis(100);

  private final Invocation call;
  private final String name;
  private final List<String> words;
  private final OptionalInt permits;
  private final RunFlags once;
  private final Thread waiting = Thread.currentThread();

  /** The first signal that arrived while there was no command to forward it to. */
  private final AtomicReference<@Nullable Signal> signalled = new AtomicReference<>();

  private volatile @Nullable GuardedCommand running;
  private volatile @Nullable HandOverRequest noted;

  private LockCommand(Invocation call, String name, List<String> words) {
    this.call = call;
    this.name = name;
    this.words = words;
    this.permits = permits(call.flags());
    this.once =
        RunFlags.read(
            call.flags(), !words.isEmpty(), Instant.ofEpochMilli(call.clocks().wallMillis()));
  }

  static CliCommand command() {
    return CliCommand.ending(
        "lock",
        "<name> [-- command...]",
        "Holds a lock while a command runs, or until interrupted",
        LockCommand::run,
        Flag.seconds(
            "ttl",
            "10",
            "lease TTL in seconds; if this process crashes, the lock stays held for up to"
                + " this long"),
        Flag.text(
            "wait",
            "",
            "how long to wait for the lock, such as 30s, or 0 not to wait; by default there"
                + " is no limit"),
        Flag.number(
            "permits",
            "0",
            "take one permit of a semaphore that admits this many holders; all of its clients"
                + " must give the same number"),
        Flag.toggle(
            "release-at-exit",
            "release the lock as soon as the command exits, even if processes that it has started still run"),
        Flag.text(
            "once",
            "",
            "name of this run, such as a date; skip the command if a run with this name has"
                + " already succeeded"),
        Flag.text(
            "keep", "", "how long to remember the run of --once, such as 24h; by default for ever"),
        Flag.text(
            "once-per",
            "",
            "skip the command if it has already succeeded in this period: minute, hour,"
                + " day, week, or a part of a day such as 15m or 6h"),
        Flag.text(
            "from",
            "",
            "when a period of --once-per begins, such as 23:30, or 'Mon 03:00' for a week"),
        Flag.text(
            "zone",
            "",
            "time zone for --once-per, such as Europe/Berlin; by default this host's time zone"));
  }

  private static int run(Invocation call) throws InterruptedException {
    Flags flags = call.flags();
    List<String> arguments = flags.arguments();
    if (arguments.isEmpty()) {
      throw CommandException.badArguments(
          "lock takes a lock name argument and an optional command to execute");
    }
    Duration ttl = flags.duration("ttl");
    if (ttl.isZero()) {
      throw CommandException.badArguments("--ttl must be greater than zero");
    }
    LockCommand command =
        new LockCommand(
            call,
            CommandException.requireUtf8(arguments.get(0)),
            arguments.subList(1, arguments.size()));
    Duration wait = waitMax(flags.text("wait"));
    Signals.hear(command::onSignal);
    try (LeaseClient client = call.client()) {
      LockWait.Taken taken =
          new LockWait(client, call.clocks(), wait, command.once.period(), call::note)
              .take(command::claim, ttl)
              .orElseThrow(command::notAcquired);
      return command.held(taken.session(), taken.lock());
    } catch (LeaseLostException e) {
      throw new CommandException(
          ExitCode.LOST, "the lease was lost while waiting for the lock: " + e.reason());
    } catch (InterruptedException e) {
      Signal signal = command.signalled.get();
      if (signal == null) {
        throw e;
      }
      return signal.exitCode();
    }
  }

  /** Returns the size of the semaphore; empty for an exclusive lock. */
  private static OptionalInt permits(Flags flags) {
    if (!flags.has("permits")) {
      return OptionalInt.empty();
    }
    for (String flag : RunFlags.NAMES) {
      if (flags.has(flag)) {
        throw CommandException.badArguments(
            "--permits cannot be used with --"
                + flag
                + ": a job that runs once needs an exclusive lock");
      }
    }
    long permits = flags.number("permits");
    if (permits < 1 || permits > Integer.MAX_VALUE) {
      throw CommandException.badArguments("--permits must be from 1 to " + Integer.MAX_VALUE);
    }
    return OptionalInt.of((int) permits);
  }

  private Claim claim(Session session) {
    return permits.isPresent()
        ? new Claim.OfPermit(session.semaphore(name, permits.getAsInt()))
        : new Claim.OfLock(session.lock(name));
  }

  private static @Nullable Duration waitMax(String wait) {
    if (wait.isEmpty()) {
      return null;
    }
    try {
      return Durations.parseSeconds(wait);
    } catch (IllegalArgumentException e) {
      throw CommandException.badArguments(
          "invalid --wait \"" + wait + "\": expected seconds, or a duration such as 1m30s");
    }
  }

  /** Runs on a thread of the JVM's. */
  private void onSignal(Signal signal) {
    GuardedCommand command = running;
    if (command != null) {
      command.pass(signal);
    } else if (signalled.compareAndSet(null, signal)) {
      waiting.interrupt();
    }
  }

  private CommandException notAcquired() {
    String wanted = permits.isPresent() ? "a permit of " : "lock ";
    return new CommandException(
        ExitCode.NOT_ACQUIRED,
        "could not acquire " + wanted + name + " within " + call.flags().text("wait"));
  }

  private int held(Session session, Claim lock) throws InterruptedException {
    try {
      String runName = once.name();
      if (runName != null) {
        return runOnce(session, lock, runName);
      }
      return words.isEmpty() ? holdUntilSignalled(lock) : runUnder(session, lock);
    } finally {
      lock.release();
    }
  }

  private int holdUntilSignalled(Claim lock) throws InterruptedException {
    ByteString key = ByteString.copyFrom(lock.key().toArray());
    call.print(
        call.printer()
            .found(
                call.ask(KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build())));

    try {
      while (lock.isHeld()) {
        // Only the user knows when the work that this lock guards has ended.
        noteHandOver(lock, "interrupt leasectl to release the lock");
        call.clocks().pause(CHECK);
      }
    } catch (InterruptedException e) {
      return ExitCode.OK.number();
    }
    throw new CommandException(ExitCode.LOST, "session expired: the lock " + name + " was lost");
  }

  /** Prints a request to hand over that is new, since a later one may set a deadline. */
  private void noteHandOver(Claim lock, String consequence) {
    if (lock.isHandOverRequested()) {
      note(lock.handOverRequested().join(), consequence);
    }
  }

  private synchronized void note(HandOverRequest request, String consequence) {
    if (request.equals(noted)) {
      return;
    }
    noted = request;
    String deadline =
        request.within().map(time -> " within " + Words.duration(time.toMillis())).orElse("");
    String reason = request.reason().isEmpty() ? "" : " (" + request.reason() + ")";
    call.note(
        InsightPrinter.plain(
            "Note: %s asked to hand over %s%s%s; %s."
                .formatted(request.by(), name, deadline, reason, consequence)));
  }

  private Duration remaining(Claim lock) {
    if (noted != null) {
      noteHandOver(lock, "the command has had its TERM");
    }
    return lock.remaining();
  }

  private int runOnce(Session session, Claim lock, String runName) throws InterruptedException {
    try (OnceRun run = OnceRun.begin(session.lock(name), runName, once.keep())) {
      Optional<RecordedRun> earlier = run.earlier();
      if (earlier.isPresent()) {
        call.note(InsightPrinter.plain("Skipped: " + earlier.get()));
        return ExitCode.OK.number();
      }
      int code = runUnder(session, lock);
      if (Objects.requireNonNull(running).wasSignalled()) {
        call.note("Note: run " + runName + " was told to stop, and is not recorded");
      } else if (code == 0) {
        run.record();
      }
      return code;
    } catch (LeaseLostException e) {
      throw new CommandException(
          ExitCode.LOST, "run " + runName + " may run again: " + e.getMessage());
    }
  }

  private int runUnder(Session session, Claim lock) throws InterruptedException {
    Duration ttl = session.ttl();
    String key = lock.key().text();
    String revision = Long.toString(lock.fencingToken());
    // A fence would reject all holders of permits but the newest. The empty value also hides the
    // token of an outer lock.
    String token = permits.isPresent() ? "" : revision;
    long deadlineMillis = call.clocks().wallMillis() + lock.remaining().toMillis();
    Map<String, String> environment =
        new HashMap<>(
            Map.of(
                "ETCD_LOCK_KEY", key,
                "ETCD_LOCK_REV", revision,
                "LEASE_LOCK_NAME", name,
                "LEASE_LOCK_KEY", key,
                "LEASE_LOCK_TOKEN", token,
                "LEASE_LOCK_TTL", Long.toString(ttl.toSeconds()),
                "LEASE_LOCK_DEADLINE", Long.toString(deadlineMillis)));
    Optional.ofNullable(once.name()).ifPresent(run -> environment.put("LEASE_LOCK_RUN", run));
    Ending ending;
    try {
      GuardedCommand command =
          GuardedCommand.start(
              words, environment, () -> remaining(lock), ttl, call.clocks(), call::note);
      running = command;
      Signal early = signalled.get();
      if (early != null) {
        Thread.interrupted();
        command.pass(early);
      }
      var unused =
          lock.handOverRequested()
              .thenAccept(
                  request -> {
                    note(request, "sending TERM to the command");
                    command.pass(Signal.TERM);
                  });
      ending = command.await(call.flags().isSet("release-at-exit"));
    } catch (IOException e) {
      throw new CommandException(ExitCode.CANNOT_RUN, String.valueOf(e.getMessage()));
    }
    if (ending.wasEnded()) {
      throw new CommandException(
          ExitCode.LOST,
          "lock " + name + " was lost or was about to expire, so the command was terminated");
    }
    return ending.code();
  }
}
