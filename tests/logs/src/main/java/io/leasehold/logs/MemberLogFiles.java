package io.leasehold.logs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Remembers the log files of the member processes that this JVM has started. Thread-safe. */
public final class MemberLogFiles {
  static final int FILES_MAX = 20;

  private static final Deque<Path> FILES = new ArrayDeque<>();

  private MemberLogFiles() {}

  /** Adds the log of a member that has been started. */
  public static synchronized void add(Path log) {
    FILES.removeIf(file -> file.equals(log) || !Files.exists(file));
    if (FILES.size() == FILES_MAX) {
      FILES.removeLast();
    }
    FILES.addFirst(log);
  }

  /** Returns the latest logs first. JUnit has deleted the logs of tests that passed. */
  static synchronized List<Path> existing() {
    return FILES.stream().filter(Files::exists).toList();
  }
}
