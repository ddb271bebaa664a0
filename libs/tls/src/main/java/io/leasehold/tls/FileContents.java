package io.leasehold.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds a snapshot of the contents of TLS files, to detect when they need reloading. Two readings
 * are equal when every file is the same in both, so a change is noticed whatever the files'
 * timestamps say.
 *
 * @param texts the content of each file that could be read, one character a byte
 * @param problems what is wrong with each of the others
 */
public record FileContents(Map<Path, String> texts, Map<Path, String> problems) {
  /** Room for a revocation list with a million entries. */
  private static final long BYTES_MAX = 64 << 20;

  public FileContents {
    texts = Map.copyOf(texts);
    problems = Map.copyOf(problems);
  }

  /** Reads all files; an unreadable file causes an error only when its content is requested. */
  public static FileContents read(Collection<Path> files) {
    Map<Path, String> texts = new HashMap<>();
    Map<Path, String> problems = new HashMap<>();
    for (Path file : files) {
      try {
        if (Files.size(file) > BYTES_MAX) {
          problems.put(file, "larger than " + BYTES_MAX + " bytes; check the path");
        } else {
          texts.put(file, new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1));
        }
      } catch (NoSuchFileException e) {
        problems.put(file, "no such file; check the path");
      } catch (AccessDeniedException e) {
        problems.put(file, "permission denied; change the file's owner or mode");
      } catch (IOException e) {
        problems.put(file, "cannot be read (" + e.getMessage() + "); check the path");
      }
    }
    return new FileContents(texts, problems);
  }

  /**
   * Returns the content of a file.
   *
   * @throws TlsException if it could not be read
   */
  String text(Path file) throws TlsException {
    String text = texts.get(file);
    if (text == null) {
      throw new TlsException(file + ": " + problems.getOrDefault(file, "was not read"));
    }
    return text;
  }

  /** Shows the size but not the content, some of which is secret. */
  @Override
  public String toString() {
    return texts.keySet() + (problems.isEmpty() ? "" : " without " + problems);
  }
}
