package io.leasehold.cli.process;

import io.leasehold.cli.time.Clocks;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Collects the exit codes of orphans if this is the first process of a container, where they would
 * stay zombies. Runs on its own thread.
 */
public final class OrphanReaper {
  private static final long INTERVAL_MILLIS = 500;
  private static final int WNOHANG = 1;

  private OrphanReaper() {}

  /** Starts reaping; {@code awaited} has the IDs of the children that other threads wait for. */
  public static void startIfFirstProcess(Set<Long> awaited, Consumer<String> warnings) {
    if (ProcessHandle.current().pid() == 1) {
      Thread thread = new Thread(() -> reap(awaited, warnings), "leasectl-reaper");
      thread.setDaemon(true);
      thread.start();
    }
  }

  private static void reap(Set<Long> awaited, Consumer<String> warnings) {
    try {
      while (true) {
        Clocks.system().pause(Duration.ofMillis(INTERVAL_MILLIS));
        ProcessHandle.current()
            .children()
            .filter(child -> !awaited.contains(child.pid()))
            .forEach(orphan -> PosixSpawn.call("waitpid", (int) orphan.pid(), null, WNOHANG));
      }
    } catch (LinkageError e) {
      warnings.accept(
          "Warning: the command's orphans stay zombies; give the container an init process: "
              + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
