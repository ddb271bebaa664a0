package io.leasehold.cli;

import io.leasehold.cli.command.Terminal;
import io.leasehold.cli.process.Caller;
import io.leasehold.cli.time.Clocks;
import io.leasehold.client.LeaseClock;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Starts the {@code leasectl} program. */
public final class Main {
  private static final int BUFFER_BYTES = 1 << 16;

  private Main() {}

  public static void main(String[] arguments) throws InterruptedException {
    quieten();
    PrintStream out = stream(FileDescriptor.out);
    Terminal terminal = new Terminal(System.in, out, stream(FileDescriptor.err));
    // A lock and its guard must use the same clock, even after the machine was suspended.
    Clocks clocks = Clocks.system(LeaseClock::nanoTime);
    int code =
        new Leasectl(Caller.environment(), terminal, clocks).run(Caller.arguments(arguments));
    out.flush();
    // Connection threads would delay the exit; ending them loses nothing.
    System.exit(code);
  }

  /** UTF-8 in every locale: keys are bytes and are printed unchanged. */
  private static PrintStream stream(FileDescriptor descriptor) {
    return new PrintStream(
        new java.io.BufferedOutputStream(new FileOutputStream(descriptor), BUFFER_BYTES),
        descriptor == FileDescriptor.err,
        StandardCharsets.UTF_8);
  }

  /** Silences library logs, because the command reports errors itself. */
  private static void quieten() {
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    java.util.logging.LogManager.getLogManager().reset();
  }
}
