package io.leasehold.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AuditLogTest {
  private static final long BYTES_MAX = 4096;
  private static final Caller ANN = Caller.of("ann", "10.0.0.1:5000");

  @TempDir private Path directory;

  private AuditLog open(Path file) throws Exception {
    return new AuditLog(file, BYTES_MAX, 3, () -> 1_700_000_000_000L, Thread::new);
  }

  @Test
  void lineRecordsUserRequestAndOutcome() throws Exception {
    Path file = directory.resolve("audit.log");
    try (AuditLog log = open(file)) {
      log.add(ANN, "Put", "a \"key\"\n", 17, "OK");
      log.add(ANN, "Range", "b", 0, "PERMISSION_DENIED: etcdserver: permission denied");
    }
    assertThat(Files.readAllLines(file))
        .containsExactly(
            "{\"time\":\"2023-11-14T22:13:20Z\",\"user\":\"ann\",\"address\":\"10.0.0.1:5000\","
                + "\"request\":\"Put\",\"what\":\"a \\\"key\\\"\\u000a\",\"revision\":17,"
                + "\"outcome\":\"OK\"}",
            "{\"time\":\"2023-11-14T22:13:20Z\",\"user\":\"ann\",\"address\":\"10.0.0.1:5000\","
                + "\"request\":\"Range\",\"what\":\"b\","
                + "\"outcome\":\"PERMISSION_DENIED: etcdserver: permission denied\"}");
  }

  /** JSON lets a client name half a character. */
  @Test
  void invalidCharacterDoesNotLoseOtherLines() throws Exception {
    Path file = directory.resolve("audit.log");
    try (AuditLog log = open(file)) {
      log.add(ANN, "Put", "half \ud800", 1, "OK");
      log.add(ANN, "Put", "whole", 2, "OK");
    }
    assertThat(Files.readString(file)).contains("half ?", "whole");
  }

  @Test
  void auditLogFilesStayWithinTheSizeLimit() throws Exception {
    Path file = directory.resolve("audit.log");
    int lines = 1000;
    try (AuditLog log = open(file)) {
      for (int i = 0; i < lines; i++) {
        log.add(ANN, "Put", "key " + i, i, "OK");
      }
    }
    long bytes = 0;
    try (var files = Files.list(directory)) {
      for (Path one : files.toList()) {
        bytes += Files.size(one);
      }
    }
    assertThat(bytes).isLessThan(3 * (BYTES_MAX + 500));
    assertThat(Files.readString(file)).contains("key " + (lines - 1));
  }
}
