package io.leasehold.jepsen.trace;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;

/**
 * Represents one record in a fault run's trace, such as a client operation, a fault, a watch
 * response or a member's status.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
public sealed interface Entry
    permits Op,
        Sizes,
        Entry.ResourceUse,
        Entry.Demand,
        Entry.FaultWindow,
        Entry.Stall,
        Entry.Phase,
        Entry.MemberState,
        Entry.Counter,
        Entry.FencedWrite,
        Entry.Held,
        Entry.WatchOpened,
        Entry.WatchAnswer,
        Entry.WatchClosed {
  /**
   * Records a fault that took effect, from its start until it was healed.
   *
   * @param kind as the nemesis calls it
   * @param target the members it hit
   */
  record FaultWindow(String kind, String target, long fromNanos, long toNanos) implements Entry {
    public FaultWindow {
      if (toNanos < fromNanos) {
        throw new IllegalArgumentException(kind + " ended before it began");
      }
    }

    public boolean overlaps(long sinceNanos, long untilNanos) {
      return fromNanos <= untilNanos && toNanos >= sinceNanos;
    }
  }

  /**
   * Records an interval in which the harness itself was stalled, as its stall detector measured it.
   */
  record Stall(long fromNanos, long toNanos) implements Entry {
    public Stall {
      if (toNanos < fromNanos) {
        throw new IllegalArgumentException("a stall ended before it began");
      }
    }
  }

  /** Marks the start of a phase of the run. */
  record Phase(String name, long atNanos) implements Entry {
    /**
     * All faults are healed, the workload has stopped, and the final state is read from each
     * member.
     */
    public static final String FINAL = "final";

    /** The cluster ran before the trace began; the one read before this phase shows its keys. */
    public static final String INHERITED = "inherited";

    /** Returns the name of a phase in which a node's removed member may not find the cluster. */
    public static String without(String node) {
      return "without " + node;
    }
  }

  /**
   * Records the status that one member reported. The values are consistent: the digest covers the
   * state at the applied index.
   *
   * @param leader whether it considered itself leader of the term
   * @param leases lease count; -1 if not reported
   * @param digest empty if not reported
   */
  record MemberState(
      String node,
      long atNanos,
      long term,
      boolean leader,
      long appliedIndex,
      long revision,
      long leases,
      String digest)
      implements Entry {}

  /** Records the final value of a member's or the harness's counter. */
  record Counter(String name, String node, long value) implements Entry {
    /** Time from process start until the members served, at the initial start. */
    public static final String START_MILLIS = "start milliseconds";
  }

  /**
   * Records how an external store handled a write that carried a fencing token.
   *
   * @param sequence the store's own count of the writes it was offered
   */
  record FencedWrite(String resource, long sequence, long token, boolean accepted, long atNanos)
      implements Entry {}

  /** Records the time in which a Java client's {@code isHeld} was true. */
  record Held(String lock, String client, long token, long fromNanos, long toNanos)
      implements Entry {
    @Override
    public String toString() {
      return "%s with token %d from %.3f to %.3f s"
          .formatted(client, token, fromNanos / 1e9, toNanos / 1e9);
    }
  }

  /**
   * Records the creation of a watch.
   *
   * @param stream unique in the run; a watch that is resumed is another stream
   * @param startRevision as asked for; 0 for what comes after its creation
   * @param createdRevision header revision of the creation response
   * @param canonical whether it watches all keys, unfiltered, to record what happened
   * @param atNanos when that response arrived
   */
  record WatchOpened(
      long stream,
      String node,
      RecordedKeyRange range,
      long startRevision,
      long createdRevision,
      boolean previous,
      boolean noPuts,
      boolean noDeletes,
      boolean canonical,
      long atNanos)
      implements Entry {

    /** The first revision that this stream covers. */
    public long firstRevision() {
      return startRevision > 0 ? startRevision : createdRevision + 1;
    }

    public boolean wants(Event event) {
      return range.contains(event.key()) && !(event.type() == Event.Type.PUT ? noPuts : noDeletes);
    }
  }

  /**
   * Records one watch response, reassembled if fragmented.
   *
   * @param revision the header revision
   * @param events empty for a progress notification, which confirms delivery up to the revision
   */
  record WatchAnswer(long stream, long revision, List<Event> events, long atNanos)
      implements Entry {
    public WatchAnswer {
      events = List.copyOf(events);
    }

    public boolean isProgress() {
      return events.isEmpty();
    }
  }

  /**
   * Records the end of a watch.
   *
   * @param compactRevision set if the server cancelled it because of compaction, else 0
   * @param reason the server's or connection's message; empty if the client cancelled
   */
  record WatchClosed(long stream, long compactRevision, String reason, long atNanos)
      implements Entry {}

  /**
   * Records what one member takes of its machine. All sizes are in MiB.
   *
   * @param log allocated in the Raft log's folder
   * @param data allocated in the data directory, with hard links counted once
   * @param memory resident now; 0 if the system does not report it
   * @param peakMemory the most that was resident since the process started
   * @param written the acknowledged large values so far
   */
  record ResourceUse(
      String node, long atNanos, long log, long data, long memory, long peakMemory, long written)
      implements Entry {}

  /** Records whether the cluster did in time what the run waited for. */
  record Demand(String what, boolean met, long atNanos) implements Entry {}
}
