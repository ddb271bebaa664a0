package io.leasehold.bench;

import io.leasehold.bench.cluster.BenchException;
import io.leasehold.bench.run.BenchCommands;
import java.util.List;

/** Runs the benchmark tool. Exits with 0 if all requested measurements succeeded. */
public final class Main {
  private static final int FAILED = 1;
  private static final String TERMINAL = "bench.terminal";

  private Main() {}

  public static void main(String[] words) throws InterruptedException {
    int code;
    try {
      code = new BenchCommands(System.out, Boolean.getBoolean(TERMINAL)).run(List.of(words));
    } catch (BenchException e) {
      System.err.println("bench: " + e.getMessage());
      code = FAILED;
    }
    System.out.flush();
    // Threads of gRPC's channels may still be ending.
    System.exit(code);
  }
}
