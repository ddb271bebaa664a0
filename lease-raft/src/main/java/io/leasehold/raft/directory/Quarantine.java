package io.leasehold.raft.directory;

import io.leasehold.raft.Exceptions;
import io.leasehold.raft.FatalError;
import io.leasehold.raft.FatalErrorHandler;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a member whose data directory must not run, and marks the directory so that a supervisor
 * cannot restart it when the evidence is out of reach. Any thread.
 */
public final class Quarantine {
  private static final Logger LOG = LoggerFactory.getLogger(Quarantine.class);
  private static final String FILE = "quarantine";

  private final Path root;
  private final FatalErrorHandler fatal;
  private final Executor workers;
  private final AtomicBoolean isStopping = new AtomicBoolean();

  /**
   * @param workers write the mark
   */
  public Quarantine(DataDirectory directory, FatalErrorHandler fatal, Executor workers) {
    this.root = directory.root();
    this.fatal = fatal;
    this.workers = workers;
  }

  /** Returns why a marked directory is refused, in one line; null if it has no mark. */
  static @Nullable String objection(Path root) throws IOException {
    Path file = root.resolve(FILE);
    return Files.exists(file)
        ? line(root, new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip())
        : null;
  }

  private static String line(Path root, String why) {
    return String.format(
        "%s: must not run: %s. To use this directory anyway: rm %s", root, why, root.resolve(FILE));
  }

  /** Marks the directory, and returns the line with which the member stops. Blocks. */
  public String mark(String why) {
    try {
      IdentityFile.replace(root.resolve(FILE), why + "\n");
    } catch (IOException e) {
      LOG.warn("{}: cannot be written: {}", root.resolve(FILE), Exceptions.message(e));
    }
    return line(root, why);
  }

  /** Marks the directory and stops the member. Does not block. */
  public void markAndStop(String why) {
    stopWith(() -> mark(why));
  }

  /** Stops the member, which may be started again. Does not block. */
  public void stop(String why) {
    stopWith(() -> root + ": " + why);
  }

  private void stopWith(Supplier<String> line) {
    if (isStopping.compareAndSet(false, true)) {
      try {
        workers.execute(() -> fatal.fail(FatalError.of(line.get())));
      } catch (RejectedExecutionException e) {
        LOG.debug("the member is stopping anyway", e);
      }
    }
  }
}
