package io.leasehold.jepsen.trace;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the trace of a fault run from its file. */
public final class TraceReader {
  private static final int LINE_BYTES_MAX = 64 << 20;

  private TraceReader() {}

  /**
   * Skips a truncated last line: the run was killed.
   *
   * @throws DamagedTraceException if any other line cannot be read
   */
  public static Trace read(Path path) throws IOException {
    List<Entry> entries = new ArrayList<>();
    long line = 0;
    try (InputStream in = new BufferedInputStream(Files.newInputStream(path), 1 << 16)) {
      Line read = next(in);
      while (read != null) {
        line++;
        try {
          entries.add(Json.read(read.text(), Entry.class));
        } catch (JsonProcessingException e) {
          if (read.ended()) {
            throw new DamagedTraceException(path.getFileName().toString(), line, e);
          }
        }
        read = next(in);
      }
    }
    return new Trace(entries);
  }

  private static @Nullable Line next(InputStream in) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    int next = in.read();
    while (next >= 0 && next != '\n') {
      if (bytes.size() >= LINE_BYTES_MAX) {
        throw new IOException("a line of more than " + LINE_BYTES_MAX + " bytes");
      }
      bytes.write(next);
      next = in.read();
    }
    if (next < 0 && bytes.size() == 0) {
      return null;
    }
    return new Line(bytes.toString(StandardCharsets.UTF_8), next >= 0);
  }

  private record Line(String text, boolean ended) {}

  /** Signals an unreadable trace line, which makes the run impossible to check. */
  public static final class DamagedTraceException extends IOException {
    private static final long serialVersionUID = 1L;

    private final long line;

    DamagedTraceException(String file, long line, JsonProcessingException cause) {
      super(file + ", line " + line + ": " + cause.getOriginalMessage(), cause);
      this.line = line;
    }

    /** Counted from 1. */
    public long line() {
      return line;
    }
  }
}
