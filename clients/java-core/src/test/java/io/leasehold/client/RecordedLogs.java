package io.leasehold.client;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.event.Level;

/** Records what the client logs at INFO and above, so that tests can assert on it. */
public final class RecordedLogs extends AppenderBase<ILoggingEvent> {
  private static final int RECORDS_MAX = 10_000;
  private static final ArrayDeque<Entry> ENTRIES = new ArrayDeque<>();

  private record Entry(Level level, String text) {}

  /** Returns the lines of a level that contain a text, the oldest first. */
  public static List<String> lines(Level level, String text) {
    synchronized (ENTRIES) {
      return ENTRIES.stream()
          .filter(entry -> entry.level == level)
          .map(Entry::text)
          .filter(line -> line.contains(text))
          .toList();
    }
  }

  @Override
  protected void append(ILoggingEvent event) {
    synchronized (ENTRIES) {
      if (ENTRIES.size() == RECORDS_MAX) {
        Entry unused = ENTRIES.remove();
      }
      ENTRIES.add(
          new Entry(Level.valueOf(event.getLevel().toString()), event.getFormattedMessage()));
    }
  }

  /** Forgets what earlier tests have logged. */
  public static void clear() {
    synchronized (ENTRIES) {
      ENTRIES.clear();
    }
  }
}
