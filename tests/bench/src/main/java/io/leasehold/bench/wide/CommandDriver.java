package io.leasehold.bench.wide;

import io.leasehold.bench.measure.CpuTimes;
import io.leasehold.bench.wide.CellException.Reason;
import io.leasehold.client.internal.grpc.Calls;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Directories;
import io.leasehold.harness.HarnessException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.DoubleSupplier;

/** Starts a process for each call, and counts all CPU time of that process and its children. */
abstract class CommandDriver implements Driver {
  private final Path output;
  private final Duration limit;

  CommandDriver(Path folder, Duration limit) {
    this.output = folder.resolve("output");
    this.limit = limit;
  }

  /** Returns a driver whose call is the whole life of a library's process that takes one lock. */
  static Driver firstLock(List<String> command, Path folder, Duration limit) {
    return new CommandDriver(folder, limit) {
      @Override
      public boolean begin(Feature feature, int size) {
        return true;
      }

      @Override
      void call() {
        execute(command, ProcessDriver.firstLock());
      }
    };
  }

  /** Makes one call of the current feature. */
  abstract void call();

  @Override
  public final Calls run(Duration time) {
    return Driver.repeat(time, this::call);
  }

  @Override
  public final DoubleSupplier startCpuClock() {
    double before = CpuTimes.ofEndedChildren();
    return () -> CpuTimes.ofEndedChildren() - before;
  }

  final void execute(List<String> command, String input) {
    Directories.delete(output);
    // Closing a ChildProcess would search all processes for descendants, which takes time.
    ChildProcess program = ChildProcess.start(new ProcessBuilder(command), output);
    program.type(input);
    program.endInput();
    int exitCode;
    try {
      exitCode = program.awaitExit(limit);
    } catch (HarnessException e) {
      throw new CellException(Reason.TOO_SLOW, String.join(" ", command));
    }
    if (exitCode != 0) {
      String text = program.output().strip();
      throw new CellException(text.contains("unknown flag") ? Reason.NO_CALL : Reason.FAILED, text);
    }
  }
}
