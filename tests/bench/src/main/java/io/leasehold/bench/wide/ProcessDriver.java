package io.leasehold.bench.wide;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.leasehold.bench.measure.ThreadTimes;
import io.leasehold.bench.wide.CellException.Reason;
import io.leasehold.client.internal.grpc.Calls;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to a process that runs a library, as tests/bench/README.md describes them. A
 * process that exits or exceeds the time limit is replaced for the next feature.
 */
final class ProcessDriver implements Driver {
  /** Many locks in flight warm a JIT compiler sooner than single ones. */
  private static final int WARM_UP_CALLERS = 200;

  private final ProcessBuilder program;
  private final Duration warmUp;
  private final Duration limit;
  private final ExecutorService reader = Executors.newSingleThreadExecutor();
  private @Nullable Process process;

  ProcessDriver(List<String> command, Duration warmUp, Duration limit) {
    this.program = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
    this.warmUp = warmUp;
    this.limit = limit;
  }

  /** Returns the commands with which a new process takes one lock. */
  static String firstLock() {
    return Feature.LOCK.label() + " 0\n0\n\n";
  }

  @Override
  public boolean begin(Feature feature, int size) throws InterruptedException {
    if (process == null) {
      start();
    }
    return !ask(feature.label() + " " + size).equals("unsupported");
  }

  private void start() throws InterruptedException {
    try {
      process = program.start();
    } catch (IOException e) {
      throw new CellException(Reason.FAILED, e.toString());
    }
    warmUp(Feature.LOCKS_AT_ONCE, WARM_UP_CALLERS, warmUp);
    warmUp(Feature.LOCK, 0, warmUp.dividedBy(2));
  }

  private void warmUp(Feature feature, int size, Duration time) throws InterruptedException {
    if (begin(feature, size)) {
      run(time);
      end();
    }
  }

  @Override
  public Calls run(Duration time) throws InterruptedException {
    String[] words = ask(Double.toString(time.toMillis() / 1000.0)).split(" ", -1);
    return new Calls(Long.parseLong(words[1]), Long.parseLong(words[2]));
  }

  @Override
  public void end() throws InterruptedException {
    ask("");
  }

  @Override
  public DoubleSupplier startCpuClock() {
    return ThreadTimes.of(requireNonNull(process).pid())::secondsSince;
  }

  private String ask(String command) throws InterruptedException {
    String answer = exchange(requireNonNull(process), command);
    if (answer.startsWith("missing") || answer.startsWith("failed")) {
      Reason reason = answer.startsWith("missing") ? Reason.NO_CALL : Reason.FAILED;
      throw new CellException(reason, answer.substring(answer.indexOf(' ') + 1));
    }
    return answer;
  }

  private String exchange(Process running, String command) throws InterruptedException {
    BufferedReader answers = running.inputReader(UTF_8);
    try {
      running.outputWriter(UTF_8).append(command).append('\n').flush();
      String answer = reader.submit(answers::readLine).get(limit.toMillis(), TimeUnit.MILLISECONDS);
      if (answer == null) {
        throw new IOException("the driver has exited");
      }
      return answer;
    } catch (IOException | ExecutionException | TimeoutException e) {
      kill();
      throw new CellException(
          e instanceof TimeoutException ? Reason.TOO_SLOW : Reason.FAILED, e.toString());
    }
  }

  private void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
      process = null;
    }
  }

  @Override
  public void close() {
    kill();
    reader.shutdownNow();
  }
}
