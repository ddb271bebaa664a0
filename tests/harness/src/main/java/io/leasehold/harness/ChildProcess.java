package io.leasehold.harness;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Runs a program in the background and records its output. Closing it kills the program. Any
 * thread.
 */
public final class ChildProcess implements Program, AutoCloseable {
  private static final Duration OUTPUT_MAX = Duration.ofSeconds(40);
  private static final Duration EXIT_MAX = Duration.ofMinutes(2);

  private final Process process;
  private final Path output;
  private final CompletableFuture<Integer> exit;

  private ChildProcess(Process process, Path output) {
    this.process = process;
    this.output = output;
    this.exit = process.onExit().thenApply(Process::exitValue);
  }

  /** Starts a program with further environment variables. Standard error is part of its output. */
  public static ChildProcess start(
      Map<String, String> environment, List<String> command, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    Path output = temporaryFile();
    output.toFile().deleteOnExit();
    return start(builder, output);
  }

  static Path temporaryFile() {
    try {
      return Files.createTempFile("leasehold-command", ".out");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts a program that appends its output to a file, with its errors unless they are redirected.
   */
  public static ChildProcess start(ProcessBuilder builder, Path output) {
    builder.redirectErrorStream(builder.redirectError().equals(ProcessBuilder.Redirect.PIPE));
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    try {
      return new ChildProcess(builder.start(), output);
    } catch (IOException e) {
      throw new HarnessException(builder.command() + ": " + e.getMessage(), e);
    }
  }

  /** Writes to the standard input of the program. */
  public void type(String text) {
    try {
      process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      // It exited without reading its input; its output shows why.
    }
  }

  /** Closes the standard input of the program. */
  public void endInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      // It has exited.
    }
  }

  /** Returns what the program has printed so far. */
  public String output() {
    try {
      return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the complete lines that the program has printed so far. */
  public List<String> lines() {
    String text = output();
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
  }

  /** Waits until the output contains a text. */
  public void awaitOutput(String text) {
    await(text, () -> output().contains(text));
  }

  /** Waits until the program has printed at least so many lines, and returns them. */
  public List<String> awaitLines(int count) {
    await(count + " lines", () -> lines().size() >= count);
    return lines();
  }

  private void await(String what, Callable<Boolean> condition) {
    if (!Conditions.until(OUTPUT_MAX, condition)) {
      throw new HarnessException("not printed: " + what + "\nbut: " + output());
    }
  }

  /** Sends a signal, such as {@code INT} or {@code STOP}. */
  public void signal(String signal) {
    HostPrograms.run("sh", "-c", "kill -s " + signal + " " + process.pid());
  }

  @Override
  public CompletableFuture<Integer> exit() {
    return exit;
  }

  @Override
  public void end(boolean isGraceful) {
    if (isGraceful) {
      process.destroy();
    } else {
      process.destroyForcibly();
    }
  }

  @Override
  public void pause(boolean isPaused) {
    signal(isPaused ? "STOP" : "CONT");
    Conditions.await(
        "the process is paused",
        OUTPUT_MAX,
        () -> !isPaused || !isRunning() || state().startsWith("T"));
  }

  private String state() throws IOException {
    if (!Files.isDirectory(Path.of("/proc/self"))) {
      return HostPrograms.run("ps", "-o", "state=", "-p", Long.toString(pid())).strip();
    }
    // The state follows the program's name, which may itself hold spaces and brackets.
    String line = Files.readString(Path.of("/proc/" + pid() + "/stat"));
    return line.substring(line.lastIndexOf(')') + 1).strip();
  }

  @Override
  public long pid() {
    return process.pid();
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  /** Waits until the program has exited, and returns its exit code. */
  @CanIgnoreReturnValue
  public int awaitExit() {
    return awaitExit(EXIT_MAX);
  }

  /** As {@link #awaitExit()}, and kills a program that takes longer. */
  @CanIgnoreReturnValue
  public int awaitExit(Duration max) {
    try {
      return process.onExit().orTimeout(max.toMillis(), TimeUnit.MILLISECONDS).join().exitValue();
    } catch (CompletionException e) {
      String command = process.info().commandLine().orElse("a program");
      close();
      throw new HarnessException(command + " did not exit within " + max + ":\n" + output(), e);
    }
  }

  /** Closes the standard input, and waits for the exit code and the whole output. */
  public HostPrograms.Ended finish() {
    endInput();
    return new HostPrograms.Ended(awaitExit(), output());
  }

  /** Kills the program and its descendants, as {@code kill -9} does. */
  public void kill() {
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly().onExit().join();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void close() {
    kill();
  }
}
