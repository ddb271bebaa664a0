package io.leasehold.cli.process;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Identifies a child process that has the caller's descriptors.
 *
 * @param exit completes with the exit code; 128 plus the signal number if a signal ended it
 */
public record Child(long pid, CompletableFuture<Integer> exit) {
  /** Starts a line of {@link CommandLines}. */
  public static Child start(List<String> line, Consumer<String> warnings) throws IOException {
    List<Integer> descriptors = Caller.descriptors();
    if (!descriptors.isEmpty()) {
      try {
        return PosixSpawn.start(line, descriptors);
      } catch (LinkageError e) {
        warnings.accept(
            "Warning: the command does not get the open descriptors "
                + descriptors
                + "; let XDG_CACHE_HOME name a directory where files can be written and executed: "
                + e.getMessage());
      }
    }
    Process process = new ProcessBuilder(line).inheritIO().start();
    return new Child(process.pid(), process.onExit().thenApply(Process::exitValue));
  }
}
