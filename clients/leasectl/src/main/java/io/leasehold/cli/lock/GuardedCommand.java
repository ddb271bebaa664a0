package io.leasehold.cli.lock;

import io.leasehold.cli.lock.Signals.Signal;
import io.leasehold.cli.time.Clocks;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command and ensures that it does not outlive its lock. A separate shell, the guard, holds
 * the command's deadline, and each renewal extends it. The command therefore ends in time even if
 * this process is paused or dead.
 *
 * <p>The creating thread waits; any thread may call {@link #pass}.
 */
public final class GuardedCommand {
  /**
   * Describes how the command ended.
   *
   * @param code the command's exit code; 128 plus the signal number if a signal ended it
   * @param wasEnded whether it was terminated, or was due to be, because its lock was at risk
   */
  public record Ending(int code, boolean wasEnded) {}

  private static final String SHELL = "sh";

  /** A message to the guard that took longer may set too late a deadline, and is resent. */
  private static final Duration STALE = Duration.ofMillis(50);

  /** The guard rounds both the delay and its clock down to hundredths of a second. */
  private static final Duration GUARD_EARLY_MAX = Duration.ofMillis(20);

  private static final Duration CHECK_MOST = Duration.ofMillis(250);
  private static final int CHECKS_PER_TTL = 40;

  private final LockValidity hold;
  private final GraceRule rule;
  private final Duration checkEvery;
  private final Clocks clocks;
  private final Process guard;
  private final Writer toGuard;
  private final Process command;
  private final boolean isOnTerminal;

  /** The time of TERM that the guard has. */
  private long termNanos;

  private GuardedCommand(
      LockValidity hold,
      Duration ttl,
      Clocks clocks,
      Process guard,
      Process command,
      boolean isOnTerminal) {
    this.hold = hold;
    this.rule = GraceRule.of(ttl);
    Duration share = ttl.dividedBy(CHECKS_PER_TTL);
    this.checkEvery = share.compareTo(CHECK_MOST) < 0 ? share : CHECK_MOST;
    this.clocks = clocks;
    this.guard = guard;
    this.toGuard =
        new BufferedWriter(
            new OutputStreamWriter(guard.getOutputStream(), StandardCharsets.US_ASCII));
    this.command = command;
    this.isOnTerminal = isOnTerminal;
  }

  /**
   * Starts a command that inherits this process's input and output.
   *
   * @param environment additional environment variables
   * @throws IOException if there is no shell, or no directory for temporary files
   */
  public static GuardedCommand start(
      List<String> words,
      Map<String, String> environment,
      LockValidity hold,
      Duration ttl,
      Clocks clocks)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("leasectl");
    boolean hasSessions = succeeds("command -v setsid >/dev/null 2>&1");
    List<String> guarding = new ArrayList<>(hasSessions ? List.of("setsid") : List.of());
    // Uses a separate process group, so that the terminal's signals do not reach the guard.
    guarding.addAll(
        List.of(SHELL, "-c", script("guard.sh"), "leasectl-guard", directory.toString()));
    Process guard =
        new ProcessBuilder(guarding).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    BufferedReader said =
        new BufferedReader(
            new InputStreamReader(guard.getInputStream(), StandardCharsets.US_ASCII));
    if (!"ready".equals(said.readLine())) {
      guard.destroyForcibly();
      throw new IOException("cannot supervise the command: cannot create a FIFO in " + directory);
    }
    List<String> gated =
        new ArrayList<>(
            List.of(
                SHELL,
                "-c",
                script("gate.sh"),
                "leasectl-gate",
                directory.resolve("gate").toString()));
    gated.addAll(words);
    ProcessBuilder builder = new ProcessBuilder(gated).inheritIO();
    builder.environment().putAll(environment);
    GuardedCommand started =
        new GuardedCommand(hold, ttl, clocks, guard, builder.start(), succeeds("[ -t 0 ]"));
    started.tell(Long.toString(started.command.pid()));
    started.renew();
    return started;
  }

  private static String script(String name) throws IOException {
    try (InputStream in = GuardedCommand.class.getResourceAsStream("/io/leasehold/cli/" + name)) {
      if (in == null) {
        throw new IOException("no resource " + name);
      }
      return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static boolean succeeds(String script) throws IOException, InterruptedException {
    return new ProcessBuilder(SHELL, "-c", script).inheritIO().start().waitFor() == 0;
  }

  private synchronized void tell(String line) {
    try {
      toGuard.write(line);
      toGuard.write('\n');
      toGuard.flush();
    } catch (IOException e) {
      // Without its guard the command must not go on.
      command.destroyForcibly();
    }
  }

  /** Sends the command's remaining time to the guard. */
  private void renew() {
    long begunNanos;
    do {
      begunNanos = clocks.nanoTime();
      Duration remaining = hold.remaining();
      Duration untilTerm = rule.untilTerm(remaining);
      termNanos = begunNanos + untilTerm.toNanos();
      tell(seconds(untilTerm) + " " + seconds(rule.fromTermToKill(remaining)));
      // If this process was paused in between, it sent a stale value.
    } while (clocks.nanoTime() - begunNanos > STALE.toNanos());
  }

  private static String seconds(Duration duration) {
    return String.format(Locale.ROOT, "%d.%03d", duration.toSeconds(), duration.toMillisPart());
  }

  /**
   * Waits until the command exits, and keeps the guard up to date. Once termination has begun, a
   * renewal does not cancel it.
   */
  public Ending await() throws InterruptedException {
    boolean wasEnded = false;
    while (!command.waitFor(checkEvery.toMillis(), TimeUnit.MILLISECONDS)) {
      long now = clocks.nanoTime();
      Duration remaining = hold.remaining();
      wasEnded |= now - termNanos >= 0;
      if (wasEnded) {
        if (remaining.isZero()) {
          tell("0 0");
        }
        continue;
      }
      long laterNanos = now + rule.untilTerm(remaining).toNanos() - termNanos;
      if (laterNanos > 0 && laterNanos >= checkEvery.toNanos()) {
        renew();
      } else if (laterNanos < -checkEvery.toNanos()) {
        // It is lost before its time.
        wasEnded = true;
        renew();
      }
    }
    wasEnded |= clocks.nanoTime() + GUARD_EARLY_MAX.toNanos() - termNanos >= 0;
    if (wasEnded) {
      // The command has exited, but its child processes may still be running.
      send("KILL", true);
    }
    tell("done");
    int unused = guard.waitFor();
    return new Ending(command.exitValue(), wasEnded);
  }

  /** Forwards a signal to the command, unless its terminal has done so. */
  public void pass(Signal signal) {
    if (!(isOnTerminal && signal == Signal.INT)) {
      send(signal.name(), false);
    }
  }

  private void send(String signal, boolean isForGroupAlone) {
    String toGroup = "kill -s " + signal + " -- -" + command.pid() + " 2>/dev/null";
    String toCommand = isForGroupAlone ? "" : " || kill -s " + signal + " " + command.pid();
    try {
      boolean unused = succeeds(toGroup + toCommand);
    } catch (IOException e) {
      command.destroy();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports how long a command's lock remains valid. Any thread; polled repeatedly. */
  public interface LockValidity {
    /**
     * Returns how long the lock is guaranteed to be held if no renewal succeeds; zero if it is
     * lost.
     */
    Duration remaining();
  }
}
