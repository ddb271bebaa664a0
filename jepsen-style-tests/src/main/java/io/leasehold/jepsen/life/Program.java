package io.leasehold.jepsen.life;

import java.util.concurrent.CompletableFuture;

/** Controls one start of a member or of leasectl. */
interface Program {
  /** Completes with the exit code. */
  CompletableFuture<Integer> exit();

  /** Ends the program as SIGTERM or SIGKILL does, and waits for its end. */
  void end(boolean isGraceful);

  /** Stops or continues a process; threads of a shared JVM run on. */
  default void pause(boolean isPaused) {}
}
