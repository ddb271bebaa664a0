package io.leasehold.raft.directory;

import io.leasehold.core.time.NanoClock;
import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers across a restart the longest election timeout on which a leader's lease may rest. A
 * member that restarts with a shorter timeout would otherwise vote before that lease has ended.
 *
 * <p>One thread at a time.
 */
public final class ElectionTimeoutFile {
  private static final Logger LOG = LoggerFactory.getLogger(ElectionTimeoutFile.class);

  private final Path path;
  private final NanoClock clock;
  private final int ownMillis;
  private final int startMillis;
  private final long startedNanos;
  private int storedMillis;
  private boolean hasWarned;

  /** Reads the file of a data directory, for a member with this election timeout. */
  public ElectionTimeoutFile(Path root, int ownMillis, NanoClock clock) {
    this.path = root.resolve("election-timeout");
    this.clock = clock;
    this.ownMillis = ownMillis;
    this.storedMillis = read(path);
    this.startMillis = Math.max(ownMillis, storedMillis);
    this.startedNanos = clock.nanoTime();
  }

  private static int read(Path path) {
    try {
      return Integer.parseInt(Files.readString(path).strip());
    } catch (NoSuchFileException e) {
      return 0; // a new directory has no such file, nor has one of release 0.6
    } catch (IOException | NumberFormatException e) {
      LOG.warn("{}: cannot be read, and will be replaced: {}", path, Exceptions.message(e));
      return 0;
    }
  }

  /** Returns the longest election timeout that a leader from before this start may have. */
  public long startNanos() {
    return TimeUnit.MILLISECONDS.toNanos(startMillis);
  }

  /**
   * Writes the timeout that the next start must assume, if it has changed.
   *
   * @param leaderMillis the election timeout of the last leader since this start; 0 for none
   */
  public void update(int leaderMillis) {
    boolean isStarting = clock.nanoTime() - startedNanos < startNanos();
    int millis = Math.max(leaderMillis, isStarting ? startMillis : ownMillis);
    if (millis == storedMillis) {
      return;
    }
    try {
      IdentityFile.replace(path, millis + "\n");
      storedMillis = millis;
    } catch (IOException e) {
      if (!hasWarned) {
        LOG.warn("{}: cannot be written: {}", path, Exceptions.message(e));
      }
      hasWarned = true;
    }
  }
}
