package io.leasehold.jepsen.history;

import java.util.List;

/**
 * Records one watch response, reassembled if fragmented.
 *
 * @param revision the header revision
 * @param events empty for a progress notification, which confirms delivery up to the revision
 */
public record WatchAnswer(long stream, long revision, List<Event> events, long atNanos)
    implements Entry {
  public WatchAnswer {
    events = List.copyOf(events);
  }

  public boolean isProgress() {
    return events.isEmpty();
  }
}
