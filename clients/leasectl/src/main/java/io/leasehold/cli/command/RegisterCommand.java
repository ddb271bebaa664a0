package io.leasehold.cli.command;

import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.lock.Signals;
import io.leasehold.cli.process.CommandLines;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.OutcomeUnknownException;
import io.leasehold.client.Registration;
import io.leasehold.client.UnavailableException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Implements {@code register}, which keeps a key under a lease while a check passes. */
final class RegisterCommand {
  private final Invocation call;
  private final String key;
  private final String value;
  private final Duration ttl;
  private final Duration interval;

  /** Completes when a signal asks this process to exit. */
  private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

  private @Nullable Registration registration;
  private String reported = "";

  private RegisterCommand(Invocation call) {
    List<String> arguments = call.arguments(2, 2, "register takes a key and a value");
    this.call = call;
    this.key = arguments.get(0);
    this.value = arguments.get(1);
    this.ttl = call.flags().duration("ttl");
    this.interval = call.flags().duration("interval");
    if (ttl.isZero() || interval.isZero()) {
      throw CommandException.badArguments("--ttl and --interval must be greater than zero");
    }
  }

  static CliCommand command() {
    return CliCommand.of(
        "register",
        "<key> <value>",
        "Keeps a service instance registered while its health check passes, until interrupted",
        call -> new RegisterCommand(call).run(),
        Flag.text("check", "", "shell command that succeeds while the instance is healthy"),
        Flag.seconds("interval", "2", "pause between two checks, in seconds"),
        Flag.seconds(
            "ttl",
            "10",
            "lease TTL in seconds: how long the key stays if this process crashes; also the"
                + " timeout of a check"));
  }

  private void run() {
    if (!key.contains("/")) {
      call.note("Warning: clients discover only keys of the form services/SERVICE/INSTANCE");
    }
    Signals.hear(signal -> signalled.complete(true));
    try (LeaseClient client = call.client()) {
      do {
        String failure = check(call.flags().text("check"));
        if (failure != null) {
          deregister();
          report("not registered: " + failure);
        } else {
          register(client);
        }
      } while (!isSignalledWithin(interval, new CompletableFuture<>()));
    } finally {
      deregister();
    }
  }

  /** Waits for a signal, but only until a timeout or the completion of something else. */
  private boolean isSignalledWithin(Duration timeout, CompletableFuture<?> other) {
    CompletableFuture.anyOf(
            signalled,
            other
                .thenApply(done -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS))
        .join();
    return signalled.isDone();
  }

  /** Returns why the check has failed; null if it has passed. */
  private @Nullable String check(String script) {
    if (script.isEmpty()) {
      return null;
    }
    Process check;
    try {
      check =
          new ProcessBuilder(CommandLines.of(List.of("sh", "-c", script), Map.of()))
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.INHERIT)
              .start();
      check.getOutputStream().close();
    } catch (IOException e) {
      return "cannot run the check: " + e.getMessage();
    }
    boolean isInterrupted = isSignalledWithin(ttl, check.onExit());
    if (check.isAlive()) {
      List<ProcessHandle> descendants = check.descendants().toList();
      check.destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
      return isInterrupted ? "interrupted" : "the check has not ended within the TTL";
    }
    return check.exitValue() == 0 ? null : "the check exited with " + check.exitValue();
  }

  private void register(LeaseClient client) {
    try {
      Registration kept = registration != null ? registration : client.keepKey(key, value, ttl);
      registration = kept;
      report(
          kept.isRegistered()
              ? "registered"
              : "not registered: no member answers, or another client has written the key");
    } catch (UnavailableException | OutcomeUnknownException e) {
      report("not registered: " + e.getMessage());
    }
  }

  private void deregister() {
    if (registration != null) {
      registration.close();
      registration = null;
    }
  }

  private void report(String state) {
    if (!state.equals(reported)) {
      reported = state;
      call.print(key + " is " + state + "\n");
    }
  }
}
