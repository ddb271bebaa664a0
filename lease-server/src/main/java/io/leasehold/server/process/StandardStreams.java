package io.leasehold.server.process;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Replaces standard error and standard output with streams that never block. The log and all direct
 * writes of libraries pass through them. Any thread.
 */
public final class StandardStreams {
  /** For each stream: several thousand lines. */
  private static final int QUEUE_BYTES_MAX = 1 << 20;

  private static final long FLUSH_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private static final List<QueuedOutput> OUTPUTS = new CopyOnWriteArrayList<>();

  private StandardStreams() {}

  /** Replaces both streams. Call once. */
  public static void install() {
    System.setErr(queued(FileDescriptor.err, "stderr"));
    System.setOut(queued(FileDescriptor.out, "stdout"));
    Runtime.getRuntime().addShutdownHook(new Thread(StandardStreams::flush, "flush-output"));
  }

  private static PrintStream queued(FileDescriptor file, String name) {
    QueuedOutput output = new QueuedOutput(new FileOutputStream(file), QUEUE_BYTES_MAX);
    output.start(name);
    OUTPUTS.add(output);
    return new PrintStream(output, false, Charset.defaultCharset());
  }

  /** Waits for at most a second until the queued lines are written. Call before a halt. */
  public static void flush() {
    // A thread that reports a fatal error may have been interrupted.
    boolean isInterrupted = Thread.interrupted();
    try {
      CompletableFuture.allOf(
              OUTPUTS.stream().map(QueuedOutput::drained).toArray(CompletableFuture<?>[]::new))
          .get(FLUSH_NANOS_MAX, TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // The output is not read, so the loss cannot be reported.
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Exports the number of dropped lines. */
  public static void register(MeterRegistry registry) {
    FunctionCounter.builder(
            "leasehold.log.lines.dropped",
            OUTPUTS,
            all -> (double) all.stream().mapToLong(QueuedOutput::droppedLines).sum())
        .description(
            "Log lines dropped because standard error was not read or could not be written.")
        .register(registry);
  }
}
