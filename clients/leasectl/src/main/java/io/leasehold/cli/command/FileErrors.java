package io.leasehold.cli.command;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Describes failed file operations, for which the JDK often reports only the path. Stateless. */
final class FileErrors {
  private FileErrors() {}

  /** Returns the path that an exception names, if any, and the reason. */
  static String text(IOException e) {
    return e instanceof FileSystemException failure
        ? failure.getFile() + ": " + reason(e)
        : reason(e);
  }

  /** Returns the exception for a file that cannot be written or read. */
  static CommandException failure(Path file, IOException e) {
    return CommandException.failed(file + ": " + reason(e));
  }

  static String reason(IOException e) {
    if (e instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (e instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (e instanceof FileAlreadyExistsException) {
      return "file exists";
    }
    return e instanceof FileSystemException failure && failure.getReason() != null
        ? failure.getReason()
        : Objects.requireNonNullElse(e.getMessage(), e.toString());
  }
}
