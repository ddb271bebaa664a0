package io.leasehold.jepsen.life;

import io.leasehold.harness.Program;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Starts and ends programs inside one {@code MemberHost} process. */
final class SharedJvm implements AutoCloseable {

  private final Process process;
  private final PrintStream orders;

  /** The exits of the running programs, by ID. */
  private final Map<String, CompletableFuture<Integer>> running = new ConcurrentHashMap<>();

  SharedJvm(List<String> command, Map<String, String> environment, Path log) {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().putAll(environment);
    try {
      process = builder.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    orders = new PrintStream(process.getOutputStream(), true, StandardCharsets.UTF_8);
    Thread reader = new Thread(this::readExits, "host-exits");
    reader.setDaemon(true);
    reader.start();
  }

  private void readExits() {
    process
        .inputReader(StandardCharsets.UTF_8)
        .lines()
        .forEach(
            line -> {
              String[] words = line.split(" ", -1);
              CompletableFuture<Integer> exit = running.remove(words[0]);
              if (exit != null) {
                exit.complete(Integer.parseInt(words[1]));
              }
            });
    running.values().forEach(exit -> exit.complete(-1));
  }

  boolean runs(String id) {
    return running.containsKey(id);
  }

  /**
   * Starts a program.
   *
   * @param kind {@code member} or {@code leasectl}
   * @param id differs from those of the running programs
   */
  Program start(String kind, String id, Path log, List<String> words) {
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    running.put(id, exit);
    orders.println(String.join("\t", kind, id, log.toString(), String.join("\t", words)));
    return new Program() {
      @Override
      public CompletableFuture<Integer> exit() {
        return exit;
      }

      @Override
      public void end(boolean isGraceful) {
        if (!exit.isDone()) {
          orders.println((isGraceful ? "stop\t" : "kill\t") + id);
        }
      }

      // Its threads run on.
      @Override
      public void pause(boolean isPaused) {}

      @Override
      public long pid() {
        return process.pid();
      }
    };
  }

  @Override
  public void close() {
    process.toHandle().destroyForcibly();
    process.onExit().join();
  }
}
