package io.leasehold.raft.directory;

import io.leasehold.raft.Exceptions;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Explains why a file of the data directory cannot be read or written. Stateless. */
final class AccessErrors {
  private AccessErrors() {}

  static String reason(IOException e) {
    if (e instanceof AccessDeniedException) {
      return "access denied to " + Exceptions.message(e);
    }
    if (e instanceof NoSuchFileException) {
      return Exceptions.message(e) + " does not exist";
    }
    return Exceptions.message(e).replaceAll("\\s*\\R\\s*", " ");
  }

  static String whyNotWritable(Path directory, Path root) {
    try {
      directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
    } catch (IOException e) {
      if (!(e instanceof AccessDeniedException)) {
        return " mounted read-only; under systemd, ProtectSystem is the cause: "
            + (directory.equals(root) ? "" : "create the data directory, ")
            + "run \"systemctl edit leasehold\", and add ReadWritePaths="
            + root
            + " under [Service]";
      }
    }
    return " not writable; make " + ownUser() + " its owner, or choose another data directory";
  }

  /**
   * Prefers the number, because a container's user has no name on the host that owns its mounts.
   */
  private static String ownUser() {
    try {
      return "UID " + Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    } catch (IOException | UnsupportedOperationException e) {
      return "user " + System.getProperty("user.name");
    }
  }
}
