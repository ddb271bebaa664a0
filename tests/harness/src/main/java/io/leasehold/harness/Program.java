package io.leasehold.harness;

import java.util.concurrent.CompletableFuture;

/** Controls one start of a program: a process, a container, or threads of a shared JVM. */
public interface Program {
  /** Completes with the exit code. */
  CompletableFuture<Integer> exit();

  /** Ends the program as SIGTERM or SIGKILL does, without waiting. */
  void end(boolean isGraceful);

  /** Stops the program where it is, or lets it go on. */
  void pause(boolean isPaused);

  /** Returns the ID of its process on this machine; 0 if that is unknown. */
  long pid();
}
