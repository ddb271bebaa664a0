package io.leasehold.raft.jraft.log;

import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Records the operating system's error when the Raft log or vote cannot be written, because JRaft
 * does not expose it. Any thread.
 */
public final class StorageFault {
  /** Ends the reason if the cause has passed by the time that it is examined. */
  static final String OPENS_NOW =
      "the log could not be opened at first, but a second attempt worked";

  private static final int PROBE_BYTES = 4096;
  private static final String NO_SPACE = "No space left on device";

  private final Path folder;
  private volatile @Nullable String reason;

  /**
   * @param folder of the log and the vote
   */
  public StorageFault(Path folder) {
    this.folder = folder;
  }

  /** Records the cause. Only the first is kept, since later failures follow from it. */
  void note(String why) {
    if (reason == null) {
      reason = why;
    }
  }

  /**
   * Returns the reason with the path, and what to do about it.
   *
   * @param otherwise the reason as far as the caller knows it, if nothing better is known here
   * @param advice what to do about anything but a full disk or a cause that has passed
   */
  public String describe(String otherwise, String advice) {
    String known = reason;
    if (known == null) {
      known = probe();
    }
    if (known != null && known.contains(NO_SPACE)) {
      return known
          + "; free up disk space and restart the member; a full disk does not lose acknowledged writes";
    }
    if (known != null && known.endsWith(OPENS_NOW)) {
      return known + "; check the free disk space, and restart the member";
    }
    return (known == null ? otherwise : known) + advice;
  }

  /** Makes a small test write, the way the vote is written, and returns the system's result. */
  private @Nullable String probe() {
    Path file = folder.resolve("probe.tmp");
    try {
      Files.write(file, new byte[PROBE_BYTES]);
      return null;
    } catch (IOException e) {
      return "cannot write to " + folder + ": " + Exceptions.message(e);
    } finally {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        // Its reason is that of the write.
      }
    }
  }
}
