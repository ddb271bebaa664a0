package io.leasehold.server.auth;

import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.raft.time.WallClock;
import io.leasehold.server.call.EtcdError;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log: a line of JSON for each change and each denied request, on a thread of its
 * own. Callers never wait: lines that the disk cannot keep up with are dropped and counted.
 */
public final class AuditLog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

  /** Lines that wait for the disk. */
  private static final int QUEUE_MAX = 16_384;

  private static final long CLOSE_MILLIS = 2_000;

  /**
   * The audit record of one request.
   *
   * @param what keys, leases and names, never values
   * @param revision key revision after the request; 0 if it has none
   * @param outcome OK, or the error sent to the client
   */
  public record Line(
      long millis, Caller caller, String request, String what, long revision, String outcome) {}

  private final Path file;
  private final long bytesMax;
  private final int filesMax;
  private final WallClock clock;
  private final BlockingQueue<Line> lines = new ArrayBlockingQueue<>(QUEUE_MAX);
  private final AtomicLong written = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final Thread thread;
  private volatile boolean isClosed;

  /* Confined to the writer's thread once it runs. */

  private @Nullable BufferedWriter out;
  private long bytes;
  private boolean isFailing;

  /**
   * Opens the log, appending to an existing file.
   *
   * @param bytesMax size at which the file is rotated
   * @param filesMax number of files to keep
   */
  public AuditLog(Path file, long bytesMax, int filesMax, WallClock clock, ThreadFactory threads)
      throws IOException {
    this.file = file;
    this.bytesMax = bytesMax;
    this.filesMax = filesMax;
    this.clock = clock;
    open();
    this.thread = threads.newThread(this::run);
    thread.start();
  }

  /** Adds a line, or drops it. Any thread; never blocks. */
  public void add(Caller caller, String request, String what, long revision, String outcome) {
    if (!lines.offer(new Line(clock.millis(), caller, request, what, revision, outcome))) {
      dropped.incrementAndGet();
    }
  }

  /** Logs a refusal that does not end its call. */
  public void refused(Caller caller, String request, String what, EtcdError why) {
    add(caller, request, what, 0, why.status().getCode() + ": " + why.text());
  }

  /** Formats a range for the audit log, in the terms that requests use. */
  public static String nameOf(KeyBounds range) {
    ByteArray end = range.end();
    String first = "key=" + nameOf(range.first().toString());
    if (range.isSingle()) {
      return first;
    }
    return first + " range_end=" + (end == null ? "\\x00" : nameOf(end.toString()));
  }

  /** Formats a key or a name without spaces, since spaces separate the parts of a line. */
  public static String nameOf(String text) {
    return text.replace(" ", "\\x20");
  }

  /** Returns how many lines were written. */
  public long written() {
    return written.get();
  }

  /** Returns how many lines were dropped because the disk was too slow, or full. */
  public long dropped() {
    return dropped.get();
  }

  private void open() throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    // Replaces invalid characters, which a client might send, instead of failing permanently.
    out =
        new BufferedWriter(
            new OutputStreamWriter(
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                StandardCharsets.UTF_8));
    bytes = Files.size(file);
  }

  private void run() {
    try {
      while (!isClosed || !lines.isEmpty()) {
        Line line = lines.poll(1, TimeUnit.SECONDS);
        if (line != null) {
          write(line);
        }
      }
      closeFile();
    } catch (InterruptedException | IOException e) {
      LOG.warn("{}: cannot close the audit log: {}", file, e.toString());
    }
  }

  private void write(Line line) {
    try {
      if (bytes >= bytesMax) {
        rotate();
      }
      BufferedWriter current = out;
      if (current == null) {
        open();
        current = out;
      }
      if (current != null) {
        String text = json(line);
        current.write(text);
        bytes += text.length();
        if (lines.isEmpty()) {
          current.flush();
        }
      }
      written.incrementAndGet();
      isFailing = false;
    } catch (IOException e) {
      dropped.incrementAndGet();
      if (!isFailing) {
        LOG.error("{}: cannot write the audit log, so lines are dropped: {}", file, e.toString());
      }
      isFailing = true;
    }
  }

  /** Starts a new file, renumbers the older ones and deletes the oldest. */
  private void rotate() throws IOException {
    closeFile();
    for (int i = filesMax - 1; i > 0; i--) {
      Path older = i == 1 ? file : numbered(i - 1);
      if (Files.exists(older)) {
        Files.move(older, numbered(i), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (filesMax == 1) {
      Files.deleteIfExists(file);
    }
    // If the next file fails to open, the older ones must not be renumbered again.
    bytes = 0;
    open();
  }

  private Path numbered(int number) {
    return file.resolveSibling(file.getFileName() + "." + number);
  }

  private void closeFile() throws IOException {
    BufferedWriter current = out;
    out = null;
    if (current != null) {
      current.close();
    }
  }

  static String json(Line line) {
    StringBuilder text = new StringBuilder(200);
    text.append("{\"time\":\"").append(Instant.ofEpochMilli(line.millis())).append('"');
    add(text, "user", line.caller().user());
    add(text, "address", line.caller().address());
    add(text, "request", line.request());
    add(text, "what", line.what());
    if (line.revision() != 0) {
      text.append(",\"revision\":").append(line.revision());
    }
    add(text, "outcome", line.outcome());
    return text.append("}\n").toString();
  }

  private static void add(StringBuilder text, String name, String value) {
    text.append(",\"").append(name).append("\":\"");
    for (int i = 0; i < value.length(); i++) {
      char next = value.charAt(i);
      if (next == '"' || next == '\\') {
        text.append('\\').append(next);
      } else if (next < ' ' || next == 0x7f || next == 0x2028 || next == 0x2029) {
        text.append(String.format("\\u%04x", (int) next));
      } else {
        text.append(next);
      }
    }
    text.append('"');
  }

  /** Flushes queued lines, for at most a few seconds. */
  @Override
  public void close() {
    isClosed = true;
    try {
      thread.join(CLOSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
