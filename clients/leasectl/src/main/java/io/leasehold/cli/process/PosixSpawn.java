package io.leasehold.cli.process;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Starts a process through Linux's C library, because {@link ProcessBuilder} closes all descriptors
 * but three.
 */
final class PosixSpawn {
  private static final NativeLibrary LIBC = NativeLibrary.getProcess();

  /** More than a posix_spawn_file_actions_t takes in glibc and musl. */
  private static final int ACTIONS_BYTES = 256;

  /** Java's own descriptors take the lowest free numbers, and are far fewer. */
  private static final int OWN_DESCRIPTORS_MAX = 1024;

  private static final int EINTR = 4;

  private PosixSpawn() {}

  /** Starts a process that keeps the standard descriptors and the given ones. */
  static Child start(List<String> line, List<Integer> kept) throws IOException {
    int[] pid = new int[1];
    try (Memory actions = new Memory(ACTIONS_BYTES)) {
      call("posix_spawn_file_actions_init", actions);
      for (int number = 3; number < OWN_DESCRIPTORS_MAX + kept.size(); number++) {
        if (!kept.contains(number)) {
          call("posix_spawn_file_actions_addclose", actions, number);
        }
      }
      Pointer environment = LIBC.getGlobalVariableAddress("environ").getPointer(0);
      int error =
          call(
              "posix_spawnp",
              pid,
              line.get(0),
              actions,
              null,
              line.toArray(String[]::new),
              environment);
      call("posix_spawn_file_actions_destroy", actions);
      if (error != 0) {
        throw new IOException(
            "cannot run "
                + line.get(0)
                + ": "
                + LIBC.getFunction("strerror").invokeString(new Object[] {error}, false));
      }
    }
    return new Child(
        pid[0],
        CompletableFuture.supplyAsync(
            () -> awaitExit(pid[0]), task -> new Thread(task, "child").start()));
  }

  private static int awaitExit(int pid) {
    int[] status = new int[1];
    while (call("waitpid", pid, status, 0) < 0) {
      if (Native.getLastError() != EINTR) {
        throw new IllegalStateException(
            "cannot wait for the command: errno " + Native.getLastError());
      }
    }
    int signal = status[0] & 0x7f;
    return signal == 0 ? (status[0] >> 8) & 0xff : 128 + signal;
  }

  static int call(String function, @Nullable Object... arguments) {
    return LIBC.getFunction(function).invokeInt(arguments);
  }
}
